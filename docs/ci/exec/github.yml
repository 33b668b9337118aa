# A GitHub Actions workflow that checks a node in any language for regressions (see docs/exec.md).
# Copy it to .github/workflows/consbench.yml, edit the lines marked "your", and add the steps that
# install your compiler. It does not need Go.
#
# The "exact" job is for a node with the simulation extension; otherwise delete it. A noisy runner
# cannot make it fail. Create its baseline with these commands, and commit the file:
#
#   consbench run --exec "$NODE_COMMAND" --network sim --rate 200/s -d 2s --fault 'crash leader at 1s' -o baseline.json
#   consbench gate --baseline baseline.json --exec "$NODE_COMMAND" --update
#
# The second command adds further seeds, so that a change passes if it is better or equal. To accept
# one that is worse, run that command and commit the file again.
#
# The "live" job works with any node. It runs the target branch and the pull request alternately in
# real time. It limits the median response time, the messages per commit, the CPU time, the memory, the
# share of failed commands and the outage after a crash or an isolation of the leader.
name: consbench

on:
  pull_request:

permissions:
  contents: read

env:
  BINARY_URL: https://example.com/consbench_linux_amd64.tar.gz # your copy of the release archive, or of the binary
  BUILD_COMMAND: cargo build --release # your build command, or "" for a script
  NODE_COMMAND: target/release/my-node # your node, relative to the repository

jobs:
  exact:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - name: Download
        run: |
          download=$(mktemp)
          curl -fsSL "$BINARY_URL" -o "$download"
          if member=$(tar -tzf "$download" 2>/dev/null | grep -x '[^/]*/consbench'); then
            tar -xzOf "$download" "$member" >"$RUNNER_TEMP/consbench"
            rm "$download"
          else
            mv "$download" "$RUNNER_TEMP/consbench"
          fi
          chmod +x "$RUNNER_TEMP/consbench"
      - name: Gate
        run: |
          "$RUNNER_TEMP/consbench" gate --baseline baseline.json --changes warn --build "$BUILD_COMMAND" --exec "$NODE_COMMAND" -o gate.json

  live:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    env:
      GATE_BUDGET: 10m
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 2 # HEAD^1 is the target branch without the pull request
      - name: Download
        run: |
          download=$(mktemp)
          curl -fsSL "$BINARY_URL" -o "$download"
          if member=$(tar -tzf "$download" 2>/dev/null | grep -x '[^/]*/consbench'); then
            tar -xzOf "$download" "$member" >"$RUNNER_TEMP/consbench"
            rm "$download"
          else
            mv "$download" "$RUNNER_TEMP/consbench"
          fi
          chmod +x "$RUNNER_TEMP/consbench"
      - name: Gate
        run: |
          "$RUNNER_TEMP/consbench" gate --against HEAD^1 --build "$BUILD_COMMAND" --exec "$NODE_COMMAND" --budget "$GATE_BUDGET" -o gate.json
