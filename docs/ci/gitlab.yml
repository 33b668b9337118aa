# GitLab CI jobs that check merge requests for regressions with consbench gate. Add them to
# .gitlab-ci.yml and edit the lines marked "your". The comments in github.yml explain the
# jobs. Failed metrics appear in the merge request as failed tests.
# If your go.mod replaces consbench with a local clone, run go mod vendor and commit vendor/.
#
# The jobs join the branch or merge request pipelines of your other jobs. They never create a
# pipeline, which could pass without your tests, because GitLab runs none that has only the stage
# .post. If your project has no other jobs, you must therefore delete the line "stage: .post".
.consbench:
  stage: .post
  needs: [] # do not wait for earlier stages
  image: golang:1.27 # use the Go version in go.mod
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH
  variables:
    GATE_PROTOCOLS: mine # your protocols, separated by commas
  before_script:
    - test -w "$HOME" || export HOME="$(mktemp -d)" # Git and Go write there
    - git config --global --add safe.directory "$CI_PROJECT_DIR" # the clone may belong to another user
    - go build -trimpath -o bin/consbench ./cmd/consbench # your main package
  after_script:
    - test ! -s gate.json || bin/consbench export --to junit gate.json -o gate.xml
  artifacts:
    when: always
    paths: [gate.*] # the result, and the evidence of an incorrect run or case
    reports:
      junit: gate.xml

consbench-exact:
  extends: .consbench
  script:
    - bin/consbench gate --baseline results/baseline --protocol "$GATE_PROTOCOLS" --deadline 15m -o gate.json # your baselines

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
    - &valgrind |
      if ! command -v valgrind; then
        if [ "$(id -u)" = 0 ]; then
          apt-get update -q
          apt-get install -qy valgrind
        else
          echo "Only root can install valgrind. To count CPU instructions, use an image that has it."
        fi
      fi
    - &base |
      base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
      if [ -z "$base" ]; then # A branch pipeline has no target, so it uses the default branch.
        git fetch --quiet origin "$CI_DEFAULT_BRANCH"
        base=$(git merge-base FETCH_HEAD HEAD)
      fi
    - bin/consbench gate --against "$base" --protocol "$GATE_PROTOCOLS" --network tcp --budget "$GATE_BUDGET" --inconclusive warn --accept results/baseline --deadline 45m -o gate.json
    - if grep -q '"verdict":.*"inconclusive"' gate.json; then exit 75; fi

consbench-disk:
  extends: .consbench-against
  script:
    - *valgrind
    - *base
    - bin/consbench gate --against "$base" --protocol "$GATE_PROTOCOLS" --storage disk --cases 0 --budget "$GATE_BUDGET" --inconclusive warn --accept results/baseline --deadline 45m -o gate.json
    - if grep -q '"verdict":.*"inconclusive"' gate.json; then exit 75; fi
