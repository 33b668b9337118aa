# A GitHub Actions workflow that checks a node in any language for regressions (see docs/guides/gate.md).
# Copy it to .github/workflows/consbench.yml, edit the lines marked "your", and add the steps that
# install your compiler. Also copy docs/ci/consbench.sh, which has the commands of the steps, to
# ci/consbench.sh.
#
# If SOURCE_URL is private, use its HTTPS form, and store a token that can read its contents in the
# secret CONSBENCH_TOKEN. Pull requests from forks get no secrets, but can read the cached binary.
#
# The "exact" job repeats the standard suite in simulated time, so a noisy runner cannot make it
# fail. A change passes if it is better or equal. Create the baselines once, and commit them:
#
#   consbench gate --save baselines --build "$BUILD_COMMAND" --exec "$NODE_COMMAND"
#
# To accept a change that is worse, run this command and commit the files in the same pull request:
#
#   consbench gate --baseline baselines --build "$BUILD_COMMAND" --exec "$NODE_COMMAND" --update
#
# The "live" job is optional. It runs the target branch and the pull request alternately in real
# time, and checks the median response time, the messages per commit, the CPU time, the memory, the
# lag and the share of failed commands. A noisy result is only a warning.
#
# For a node without simulated time, delete GATE_BASELINES and the "exact" job, after moving the
# steps marked with & to the "live" job. That job then also crashes and isolates the leader. To
# accept a trade-off, add a flag such as --allow 'unavailable<=+150%' for that pull request. If the
# nodes are too slow for GATE_BUDGET, delete that variable, and the gate takes the time that they need.
name: consbench

on:
  pull_request:
  merge_group: # A merge queue waits for required checks on this event.
  push: # This fills the cache for new pull requests, which cannot read each other's caches.
    branches: [main] # your default branch

permissions:
  contents: read

env:
  SOURCE_URL: "" # your Git URL of consbench
  SOURCE_REVISION: "" # your commit of consbench: the one in "consbench version" where you save the baselines
  # To download consbench instead of building it, set these two, and delete the step setup-go.
  BINARY_URL: "" # a copy of the Linux archive, or of the binary
  BINARY_SHA256: ""
  BUILD_COMMAND: "" # your build command, such as cargo build --release
  NODE_COMMAND: ./raft.py # your node, relative to the repository
  GATE_BASELINES: baselines

jobs:
  exact:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - &cache
        uses: actions/cache@v6
        with:
          path: ${{ runner.temp }}/consbench
          key: consbench-${{ runner.os }}-${{ runner.arch }}-${{ env.SOURCE_REVISION }}-${{ env.BINARY_SHA256 }}
      - &go
        uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache: false
      - &install
        run: sh ci/consbench.sh install
        env:
          SOURCE_TOKEN: ${{ secrets.CONSBENCH_TOKEN }}
      - run: sh ci/consbench.sh exact --deadline 12m
      - &export
        run: sh ci/consbench.sh export
        if: always()
      - &upload
        uses: actions/upload-artifact@v7
        if: always()
        with:
          name: consbench-${{ github.job }}
          path: gate.* # the result, and the evidence of an incorrect run
          if-no-files-found: ignore

  live:
    if: github.event_name != 'push'
    runs-on: ubuntu-latest
    timeout-minutes: 45
    env:
      GATE_BUDGET: 10m
      # GitHub checks out a merge of the pull request into the target branch, so HEAD^1 is that branch without it.
      # A merge queue that rebases can add several commits, and names its own base.
      GATE_BASE: ${{ github.event.merge_group.base_sha || 'HEAD^1' }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - *cache
      - *go
      - *install
      - run: sh ci/consbench.sh live --deadline 35m
      - *export
      - *upload
