# GitLab CI jobs that check merge requests for regressions with consbench gate. Add them to
# .gitlab-ci.yml and edit the paths marked "your". The comments in github.yml explain the
# jobs. Failed metrics appear in the merge request as failed tests.
# If your go.mod replaces consbench with a local clone, run go mod vendor and commit vendor/.
.consbench:
  image: golang:1.26 # use the Go version in go.mod
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  before_script:
    - git config --global --add safe.directory "$CI_PROJECT_DIR" # the clone may belong to another user
    - go build -trimpath -o bin/consbench ./cmd/consbench # your main package
  after_script:
    - test ! -s gate.json || bin/consbench export --to junit gate.json -o gate.xml
  artifacts:
    when: always
    paths: [gate.*] # the result, and the evidence of an incorrect run
    reports:
      junit: gate.xml

consbench-exact:
  extends: .consbench
  script:
    - bin/consbench gate --baseline results/baseline --changes warn -o gate.json # your baselines

.consbench-against:
  extends: .consbench
  variables:
    GATE_BUDGET: 10m
    GIT_DEPTH: 0 # fetch the full history, which must contain the revision to build
  allow_failure:
    exit_codes: 75 # the last line of each job uses this status to show a noisy result as a warning

# These optional jobs compare with the target branch in a merged results pipeline, and otherwise with the merge base.
consbench-live:
  extends: .consbench-against
  script:
    - command -v valgrind || { apt-get update -q && apt-get install -qy valgrind; }
    - bin/consbench gate --against "${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}" --network tcp --budget "$GATE_BUDGET" --inconclusive warn --changes warn --accept results/baseline -o gate.json
    - if grep -q '"verdict":.*"inconclusive"' gate.json; then exit 75; fi

consbench-disk:
  extends: .consbench-against
  script:
    - command -v valgrind || { apt-get update -q && apt-get install -qy valgrind; }
    - bin/consbench gate --against "${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}" --protocol raft --storage disk --budget "$GATE_BUDGET" --inconclusive warn --changes warn --accept results/baseline -o gate.json # your protocol
    - if grep -q '"verdict":.*"inconclusive"' gate.json; then exit 75; fi
