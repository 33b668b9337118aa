# A GitHub Actions workflow that checks a node in any language for regressions (see docs/guides/gate.md).
# Copy it to .github/workflows/consbench.yml, edit the lines marked "your", and add the steps that
# install your compiler.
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
# time, and limits the median response time, the messages per commit, the CPU time, the memory, the
# lag and the share of failed commands. A noisy result is only a warning.
#
# For a node without simulated time, delete the "exact" job, and "--baseline baselines" in the
# "live" job. That job then also crashes and isolates the leader. To accept a trade-off, add a
# flag such as --allow 'unavailable<=+150%' for that pull request. If the nodes are too slow for
# GATE_BUDGET, delete --budget, and the gate takes the time that they need.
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
        name: Install consbench
        env:
          SOURCE_TOKEN: ${{ secrets.CONSBENCH_TOKEN }}
        run: |
          binary="$RUNNER_TEMP/consbench"
          work=$(mktemp -d)
          if [ -x "$binary" ]; then
            echo "Using the cached consbench."
          elif [ -n "$BINARY_URL" ]; then
            curl -fsSL "$BINARY_URL" -o "$work/file"
            echo "${BINARY_SHA256:?set it to the checksum of BINARY_URL}  $work/file" | sha256sum -c -
            if member=$(tar -tzf "$work/file" 2>/dev/null | grep -x '[^/]*/consbench'); then
              tar -xzOf "$work/file" "$member" >"$binary"
            else
              cp "$work/file" "$binary"
            fi
            chmod +x "$binary"
          else
            helper='!f() { echo username=x-access-token; echo "password=$SOURCE_TOKEN"; }; f'
            git -c credential.helper= -c credential.helper="$helper" \
              clone --quiet --no-checkout "${SOURCE_URL:?set it to your Git URL of consbench}" "$work"
            git -C "$work" checkout --quiet "${SOURCE_REVISION:?set it to the commit that consbench version prints}"
            CGO_ENABLED=0 go build -C "$work" -trimpath -o "$binary" ./cmd/consbench
          fi
          rm -rf "$work"
      - name: Gate
        run: |
          "$RUNNER_TEMP/consbench" gate --baseline baselines --build "$BUILD_COMMAND" --exec "$NODE_COMMAND" --deadline 12m -o gate.json
      - &export
        name: Export
        if: always()
        run: |
          test ! -s gate.json || "$RUNNER_TEMP/consbench" export --to junit gate.json -o gate.xml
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
      QUEUE_BASE: ${{ github.event.merge_group.base_sha }} # A merge queue that rebases can add several commits.
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # HEAD^1 is the target branch without the pull request
      - *cache
      - *go
      - *install
      - name: Gate
        run: |
          "$RUNNER_TEMP/consbench" gate --against "${QUEUE_BASE:-HEAD^1}" --baseline baselines --build "$BUILD_COMMAND" --exec "$NODE_COMMAND" --budget "$GATE_BUDGET" --inconclusive warn --deadline 35m -o gate.json
      - *export
      - *upload
