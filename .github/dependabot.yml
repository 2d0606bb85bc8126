version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    # A range that allows the new version stays as it is, and only the lock file changes.
    versioning-strategy: increase-if-necessary
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # The types are those of the supported Node.js.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']

  - package-ecosystem: npm
    directories: [/test/peers, /test/package, /test/platforms, /dashboards/preview]
    schedule: { interval: monthly }
    groups:
      test-tools:
        patterns: ['*']
    ignore:
      # These folders keep older major versions on purpose, such as ioredis 5.
      - dependency-name: '*'
        update-types: ['version-update:semver-major']

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    groups:
      actions:
        patterns: ['*']

  # The Dockerfile needs no entry, because its tag follows the patches of Node.js.
  - package-ecosystem: docker-compose
    directory: /
    schedule: { interval: monthly }
    groups:
      images:
        patterns: ['*']
