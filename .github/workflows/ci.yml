name: CI

on:
  push:
    branches: [main]
  pull_request:
  # For release.yml.
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.workflow }}-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  test:
    name: ${{ matrix.stage }}
    strategy:
      fail-fast: false
      matrix:
        # The stages of scripts/testing/stages.mjs. .ci/run runs the same ones on one machine.
        stage:
          - checks
          - unit
          - slow-unit
          - redis
          - e2e
          - alone
          - simulation
          - proofs
          - package
          - platforms
          - deployment
          - lab
          - redis-8
          - valkey
          - promtool-3
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      # The tests demand the Redis, Prometheus and Alertmanager of Debian 12, and install them as root.
      image: node:26-bookworm
      # The tests need an init process that reaps killed servers, shared memory for Chromium, and the address ::1.
      options: --init --shm-size 1g --sysctl net.ipv6.conf.all.disable_ipv6=0
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Own the checkout, because git refuses a repository of another user
        run: chown -R root:root "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          cache: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Cache the other versions of servers and tools
        uses: actions/cache@v5
        with:
          path: ~/.cache/redis-lock-exporter
          # Each stage installs only its own tools, and a saved cache cannot be extended.
          key: tools-bookworm-${{ matrix.stage }}-${{ runner.arch }}-${{ hashFiles('scripts/tools.mjs') }}
      - run: CI=true npm --silent test -- --stage ${{ matrix.stage }}
