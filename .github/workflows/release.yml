name: Release

on:
  push:
    tags: ['v*']

permissions: {}

concurrency:
  group: release-${{ github.ref }}

defaults:
  run:
    # Naming the shell turns pipefail on.
    shell: bash

jobs:
  ci:
    uses: ./.github/workflows/ci.yml
    permissions:
      contents: read

  build:
    needs: ci
    strategy:
      matrix:
        # Each architecture builds on its own machine, because the executable contains the Node.js that builds it.
        include:
          - { arch: x64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    permissions:
      contents: read
    services:
      redis:
        image: redis:7.0
        ports: ['6379:6379']
    env:
      ARCH: ${{ matrix.arch }}
      REDIS_URL: redis://127.0.0.1:6379
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          check-latest: true
          package-manager-cache: false

      - name: Compare the tag with package.json
        run: |
          version=$(node -p "require('./package.json').version")
          if [[ $GITHUB_REF_NAME != "v$version" ]]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but package.json has the version $version."
            exit 1
          fi
          echo "VERSION=$version" >> "$GITHUB_ENV"

      - run: npm ci --ignore-scripts

      - name: Name this repository in the packages, which npm's provenance needs
        run: npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"

      - name: Build and test the package file
        if: matrix.arch == 'x64'
        run: |
          mkdir -p "$RUNNER_TEMP/out/files"
          npm pack --pack-destination "$RUNNER_TEMP/out/files"
          npm install --global --prefix "$RUNNER_TEMP/installed" "$RUNNER_TEMP/out/files/redis-lock-exporter-$VERSION.tgz"
          .github/smoke-test.sh "$RUNNER_TEMP/installed/bin/redis-lock-exporter"

      - name: Build and test the client's package file
        if: matrix.arch == 'x64'
        run: |
          npm run pack:client -- --pack-destination "$RUNNER_TEMP/out/files"
          cp -r test/package/projects/client "$RUNNER_TEMP/client"
          npm install --prefix "$RUNNER_TEMP/client" "$RUNNER_TEMP/out/files/redis-lock-exporter-client-$VERSION.tgz"
          node "$RUNNER_TEMP/client/locks.mjs"

      - name: Take the notes from the changelog, with absolute links
        if: matrix.arch == 'x64'
        run: |
          root=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME
          awk -v title="## $VERSION" '/^## / { on = $0 == title || $0 == "## How to upgrade" } on' CHANGELOG.md |
            sed -E "s|\]\(([^):]+)\)|]($root/\1)|g" > "$RUNNER_TEMP/out/notes.md"

      - name: Build and test the executable
        run: |
          mkdir -p "$RUNNER_TEMP/out/files" "$RUNNER_TEMP/unpacked"
          archive=$RUNNER_TEMP/out/files/redis-lock-exporter-$VERSION-linux-$ARCH.tar.gz
          npm run executable
          tar -czf "$archive" --owner 0 --group 0 -C dist redis-lock-exporter redis-lock-exporter.LICENSES.txt
          tar -xzf "$archive" -C "$RUNNER_TEMP/unpacked"
          .github/smoke-test.sh "$RUNNER_TEMP/unpacked/redis-lock-exporter"

      - name: Build and test the image
        run: |
          image=redis-lock-exporter:$VERSION-$ARCH
          docker build --pull --tag "$image" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --label "org.opencontainers.image.revision=$GITHUB_SHA" \
            --label "org.opencontainers.image.version=$VERSION" .
          .github/smoke-test.sh docker run --rm --read-only --network host "$image"
          docker save --output "$RUNNER_TEMP/out/image-$ARCH.tar" "$image"

      - uses: actions/upload-artifact@v7
        with:
          name: build-${{ matrix.arch }}
          path: ${{ runner.temp }}/out
          if-no-files-found: error
          retention-days: 7

  # Only the two jobs below may write. They run no code of the repository or of its dependencies.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: build-*
          merge-multiple: true

      - name: Write the checksums
        working-directory: files
        run: sha256sum redis-lock-exporter-* > SHA256SUMS

      - name: Push the image
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          for arch in x64 arm64; do
            docker load --input "image-$arch.tar"
            docker tag "redis-lock-exporter:$version-$arch" "$image-$arch"
            docker push "$image-$arch"
          done
          docker buildx imagetools create --tag "$image" "$image-x64" "$image-arm64"

      # Last, because the steps above can be repeated after a failure, and this one cannot after a success.
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          flags=(--repo "$GITHUB_REPOSITORY" --verify-tag --title "$GITHUB_REF_NAME" --notes-file notes.md)
          if [[ $GITHUB_REF_NAME == *-* ]]; then flags+=(--prerelease); fi
          gh release create "$GITHUB_REF_NAME" "${flags[@]}" files/*

  # No job waits for this one. npm must know this workflow as the trusted publisher of both packages.
  npm:
    needs: publish
    if: vars.PUBLISH_TO_NPM == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      id-token: write
    strategy:
      fail-fast: false
      matrix:
        package: [redis-lock-exporter, redis-lock-exporter-client]
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: build-x64
      # Trusted publishing needs npm 11.5.1 or later.
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          check-latest: true
          package-manager-cache: false

      - name: Publish the package
        env:
          PACKAGE: ${{ matrix.package }}
        run: |
          version=${GITHUB_REF_NAME#v}
          tag=latest
          if [[ $version == *-* ]]; then tag=next; fi
          npm publish "./files/$PACKAGE-$version.tgz" --ignore-scripts --tag "$tag"
