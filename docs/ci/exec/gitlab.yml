# GitLab CI jobs that check a node in any language for regressions (see docs/exec.md). Add them to
# .gitlab-ci.yml and edit the lines marked "your". The comments in github.yml explain the jobs.
.consbench:
  image: rust:1 # your image, with git, curl and tar
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    BINARY_URL: https://example.com/consbench_linux_amd64.tar.gz # your copy of the release archive, or of the binary
    BUILD_COMMAND: cargo build --release # your build command, or "" for a script
    NODE_COMMAND: target/release/my-node # your node, relative to the repository
    GATE_BUDGET: 10m
    GIT_DEPTH: 0 # fetch the full history, which must contain the revision to build
  before_script:
    - git config --global --add safe.directory "$CI_PROJECT_DIR" # the clone may belong to another user
    - |
      download=$(mktemp)
      curl -fsSL "$BINARY_URL" -o "$download"
      if member=$(tar -tzf "$download" 2>/dev/null | grep -x '[^/]*/consbench'); then
        tar -xzOf "$download" "$member" >consbench
        rm "$download"
      else
        mv "$download" consbench
      fi
      chmod +x consbench
  after_script:
    - test ! -s gate.json || ./consbench export --to junit gate.json -o gate.xml
  artifacts:
    when: always
    paths: [gate.json]
    reports:
      junit: gate.xml

consbench-exact:
  extends: .consbench
  script:
    - ./consbench gate --baseline baseline.json --changes warn --build "$BUILD_COMMAND" --exec "$NODE_COMMAND" -o gate.json

consbench-live:
  extends: .consbench
  script:
    - ./consbench gate --against "${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}" --build "$BUILD_COMMAND" --exec "$NODE_COMMAND" --budget "$GATE_BUDGET" -o gate.json
