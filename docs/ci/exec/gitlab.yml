# GitLab CI jobs that check a node in any language for regressions (see docs/guides/gate.md). Add them
# to .gitlab-ci.yml and edit the lines marked "your". The comments in github.yml explain the jobs.
#
# The jobs join the branch or merge request pipelines of your other jobs. They never create a
# pipeline, which could pass without your tests, because GitLab runs none that has only the stage
# .post. If your project has no other jobs, you must therefore delete the line "stage: .post".
.consbench:
  stage: .post
  needs: [] # do not wait for earlier stages
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH
  variables:
    SOURCE_URL: "" # your Git URL of consbench
    SOURCE_REVISION: "" # your commit of consbench: the one in "consbench version" where you save the baselines
    # To download consbench instead of building it, set these two.
    BINARY_URL: "" # a copy of the Linux archive, or of the binary
    BINARY_SHA256: ""
    BUILD_COMMAND: "" # your build command, such as cargo build --release
    NODE_COMMAND: ./raft.py # your node, relative to the repository
  before_script:
    - test -w "$HOME" || export HOME="$(mktemp -d)" # Git and Go write there
    - git config --global --add safe.directory "$CI_PROJECT_DIR" # the clone may belong to another user

consbench-install:
  extends: .consbench
  image: golang:1.27
  cache:
    key: consbench-$SOURCE_REVISION-$BINARY_SHA256
    paths: [consbench]
  script:
    - |
      binary="$CI_PROJECT_DIR/consbench"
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
        git clone --quiet --no-checkout "${SOURCE_URL:?set it to your Git URL of consbench}" "$work"
        git -C "$work" checkout --quiet "${SOURCE_REVISION:?set it to the commit that consbench version prints}"
        CGO_ENABLED=0 go build -C "$work" -trimpath -o "$binary" ./cmd/consbench
      fi
      rm -rf "$work"
  artifacts:
    paths: [consbench]

.consbench-gate:
  extends: .consbench
  image: python:3 # your image, with git
  needs: [consbench-install]
  after_script:
    - test ! -s gate.json || ./consbench export --to junit gate.json -o gate.xml
  artifacts:
    when: always
    paths: [gate.*] # the result, and the evidence of an incorrect run
    reports:
      junit: gate.xml

consbench-exact:
  extends: .consbench-gate
  script:
    - ./consbench gate --baseline baselines --build "$BUILD_COMMAND" --exec "$NODE_COMMAND" --deadline 12m -o gate.json

consbench-live:
  extends: .consbench-gate
  variables:
    GATE_BUDGET: 10m
    GIT_DEPTH: 0 # fetch the full history, which must contain the revision to build
  allow_failure:
    exit_codes: 75 # the last line uses this status to show a noisy result as a warning
  script:
    - |
      base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
      if [ -z "$base" ]; then # A branch pipeline has no target, so it uses the default branch.
        git fetch --quiet origin "$CI_DEFAULT_BRANCH"
        base=$(git merge-base FETCH_HEAD HEAD)
      fi
    - ./consbench gate --against "$base" --baseline baselines --build "$BUILD_COMMAND" --exec "$NODE_COMMAND" --budget "$GATE_BUDGET" --inconclusive warn --deadline 35m -o gate.json
    - if grep -q '"verdict":.*"inconclusive"' gate.json; then exit 75; fi
