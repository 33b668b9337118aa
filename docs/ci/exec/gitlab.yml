# GitLab CI jobs that check a node in any language for regressions (see docs/exec.md). Add them to
# .gitlab-ci.yml and edit the lines marked "your". The comments in github.yml explain the jobs.
.consbench:
  image: rust:1 # your image, with git and curl
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    BINARY_URL: https://example.com/consbench # your copy of bin/consbench, built for Linux
    BUILD_COMMAND: cargo build --release # your build command, or "" for a script
    NODE_COMMAND: target/release/my-node # your node, relative to the repository
    GATE_BUDGET: 10m
    GIT_DEPTH: 0 # fetch the full history, which must contain the revision to build
  before_script:
    - git config --global --add safe.directory "$CI_PROJECT_DIR" # the clone may belong to another user
    - curl -fsSL "$BINARY_URL" -o consbench && chmod +x consbench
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
    - ./consbench gate --baseline baseline.json --build "$BUILD_COMMAND" --exec "$NODE_COMMAND" -o gate.json

consbench-live:
  extends: .consbench
  script:
    - ./consbench gate --against "${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}" --build "$BUILD_COMMAND" --exec "$NODE_COMMAND" --budget "$GATE_BUDGET" -o gate.json
