# docs/contributing/testing.md describes the levels of checks that these jobs run.
name: checks

on:
  pull_request:
  push: # This fills the cache for new pull requests, which cannot read each other's caches.
    branches: [main]
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    env:
      NIGHTLY: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # Several checks read earlier releases.
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: go.mod
          cache: false # Its cache is renewed only with the dependencies, and lacks the linters' results.
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: |
            ~/.cache/go-build
            ~/.cache/staticcheck
            ~/go/pkg/mod
          key: checks-${{ github.sha }}
          restore-keys: checks-
      - name: Allow the tests to create user namespaces
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0

      - name: Checks of a pull request
        run: .ci/run
        timeout-minutes: 90

      # These steps also need the packages that .ci/run has installed.
      - name: Install the packages of the nightly checks
        if: ${{ !cancelled() && env.NIGHTLY == 'true' }}
        run: |
          sudo apt-get update -qq
          sudo apt-get install -qq -y --no-install-recommends patroni etcd-server python3-etcd mariadb-server galera-4 \
            repmgr haproxy pgbouncer python3-psycopg2 python3-redis prometheus rsync \
            lsof wine wine64 binutils-mingw-w64-x86-64 qemu-user
      - name: Nightly checks
        if: ${{ !cancelled() && env.NIGHTLY == 'true' }}
        run: make nightly
      - name: Pack the evidence and the servers' data of failed nightly tests
        if: ${{ failure() && env.NIGHTLY == 'true' }}
        run: .ci/pack-failures /tmp bin/ci/nightly.tar.gz

      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: failure()
        with:
          name: logs
          path: |
            bin/ci
            bin/soak/**/*.log
          if-no-files-found: ignore
