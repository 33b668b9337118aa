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
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: "1.27" # go-version-file would select 1.27.0.
          check-latest: true
          cache: false # Its cache is renewed only with the dependencies, and lacks the linters' results.
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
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
        if: env.NIGHTLY != 'true'
        run: .ci/run
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        timeout-minutes: 90

      # .ci/run installs the packages of its own stages.
      - name: Install the packages of the nightly checks
        if: env.NIGHTLY == 'true'
        run: |
          sudo apt-get update -qq
          sudo apt-get install -qq -y --no-install-recommends patroni etcd-server python3-etcd mariadb-server galera-4 \
            repmgr haproxy pgbouncer python3-psycopg2 python3-redis prometheus rsync procps \
            lsof wine wine64 binutils-mingw-w64-x86-64 qemu-user
      - name: Nightly checks
        if: env.NIGHTLY == 'true'
        run: make nightly
      - name: Pack the evidence and the servers' data of failed nightly tests
        if: ${{ failure() && env.NIGHTLY == 'true' }}
        run: .ci/pack-failures /tmp bin/ci/nightly.tar.gz

      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: failure()
        with:
          name: logs
          path: |
            bin/ci
            bin/soak/**/*.log
          if-no-files-found: ignore

  report:
    needs: checks
    if: ${{ failure() && github.event_name == 'schedule' }}
    runs-on: ubuntu-24.04
    permissions:
      issues: write
    steps:
      - name: Open an issue for the failed night
        run: gh issue create --title "The nightly checks failed at ${GITHUB_SHA:0:8}" --body "$RUN"
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          RUN: ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}
