# Run make without arguments to list the targets.
GO      ?= go
TOOL    := $(GO) tool -modfile=tools/linters/go.mod
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null)
LDFLAGS := -s -w -X github.com/consbench/consbench/bench.Version=$(VERSION)
FUZZTIME ?= 60s
FAILOVER ?= # flags of cmd/consbench-peers/places, such as -elections 20
DIST    ?= # flags of tools/dist, such as -only linux/amd64
CELLS   ?= # flags of cmd/consbench-peers/cells, such as -only disk
PREFIX  ?= /usr/local
TRIAL   ?= # arguments of tools/gatetrial, such as -short
TIME    ?= # a time limit for make soak, such as 10m
SOAK    ?= # flags of tools/soak, such as -long or -only flow
BASE    ?= # the revision from which make check counts changes, such as main (default: HEAD)
RACE    ?= # the packages of make race, such as ./bench/wal (default: all with concurrency)
ALL     ?= # 1 adds the tests in .ci/variants, and all descriptions to make help
AGAINST ?= f0af4a1f
SPEED   ?= # flags of tools/speed, such as -budget 40m

# All targets compile as a release and the gate do, so that they share their compiled packages with each other, with
# .ci/run and with other checkouts. Only the race detector needs cgo.
export GOFLAGS := $(filter-out -trimpath,$(shell $(GO) env GOFLAGS)) -trimpath
export CGO_ENABLED ?= 0

.PHONY: accuracy help run build install test long integration examples short race lint lint-python manual vuln fuzz
.PHONY: bench soak speed prerelease kill conformance overlay mutants gate-trial exec-trial library-trial live-trial table
.PHONY: docs cluster browser pages peers failover etcd groups disk pictures everywhere dist clean
.PHONY: check gofmt concurrent-packages program figures figures-unchanged drivers timed nightly release-files reference

# The comment of a target starts with its group, as in "## slow: ...". Those without a group are the everyday ones.
help:
	@awk -v all=$(if $(strip $(ALL)),1,0) -f .ci/help.awk $(MAKEFILE_LIST)

# A busy machine can keep a live run from finishing its checks in time. Any other failure fails the target.
run: ## simulate a leader crash in Raft and Multi-Paxos; find their peaks
	$(GO) build -o bin/consbench ./cmd/consbench
	bin/consbench run -p raft,multipaxos --rate 1k/s --fault 'crash leader at 2s for 1s'
	bin/consbench run -p raft,multipaxos --network tcp --clients max -d 200ms 2>bin/run.log || .ci/busy $$? bin/run.log

build: ## build bin/consbench and the simulator for its HTML pages
	$(GO) build -ldflags '$(LDFLAGS)' -o bin/consbench ./cmd/consbench
	GOOS= GOARCH= $(GO) run ./cmd/consbench play --build-wasm bin

# tools/dist runs in its own directory, so the path must be absolute. Some shells leave a ~ in PREFIX=~/.local.
destination = $(DESTDIR)$(patsubst ~/%,$(HOME)/%,$(PREFIX))

install: ## install both programs and the manual in PREFIX (/usr/local)
	cd tools/dist && $(GO) run . -version '$(or $(VERSION),devel)' -install '$(if $(filter /%,$(destination)),,$(CURDIR)/)$(destination)'

# Tests also wait for timers and files, so more packages run in parallel than there are CPUs.
PARALLEL = $(shell echo $$((2 * $$(getconf _NPROCESSORS_ONLN))))

check: ## run the checks before a commit (BASE=main: all since main)
	@GO='$(GO)' MAKE='$(MAKE_COMMAND)' BASE='$(strip $(BASE))' .ci/check

# make check and make lint run go vet, so the test targets skip it.
# Each simulation frees its heap. If Go returned those pages at once, the next one would have to fault them in again.
test: export GODEBUG := madvdontneed=0,$(GODEBUG)
test: ## run the unit tests, scripts, golden files and a few seeds
	$(GO) test -vet=off -p $(PARALLEL) ./...

# $(call listed,FILE,WORD) has the tests in the rows of a file whose first word matches WORD.
listed = $(shell awk '$$1 ~ "^($(2))$$" { print $$2 }' $(1))
# $(call pattern,TESTS) is the value of -run or -skip that selects these tests and subtests.
nothing :=
pattern = '^$$$(subst $(nothing) ,,$(foreach test,$(1),|^$(subst /,$$/^,$(test))$$))'
# $(call skip,TESTS) is the flag that leaves out TESTS, those of make timed, and those that .ci/variants lists for the target.
skip = -skip $(call pattern,$(1) $(call listed,.ci/timed,[a-z].*) $(if $(strip $(ALL)),,$(call listed,.ci/variants,$@)))

# $(call tagged,TestLong) runs the tests with that prefix, except for those in a second argument. It builds only the packages that have one.
tagged = $(GO) test -vet=off -tags long -timeout 1h -run '^$(1)' $(call skip,$(2)) \
  $(sort $(dir $(shell grep -rl --include='*_test.go' --exclude-dir=consbench-peers '^func $(1)' ./bench ./cmd ./netsim ./paxos ./raft)))

long: ## ci: run the long simulations
	$(call tagged,TestLong)
	$(GO) test -vet=off -run TestMeasurements ./bench/internal/test/crosscheck -sample.seeds $(if $(strip $(ALL)),1000,300)

# Go's cache does not know which files another process reads, so these tests always run.
integration: ## ci: run the tests that use real time, the compiler or other processes
	$(call tagged,TestIntegration,$(if $(strip $(ALL)),,$(raced))) -count=1

# ZooKeeper runs for only a minute, which does not repay the CPU time of the JVM's optimizing compiler.
drivers timed: export JVMFLAGS := -XX:TieredStopAtLevel=1 -XX:+UseSerialGC

drivers: ## ci: test the libraries and the drivers of etcd, NATS and ZooKeeper
	$(GO) test -C cmd/consbench-peers -vet=off -short -parallel 3 -timeout 20m $(call skip) ./...

# $(call timed-in,DIRECTORY) is the command for the tests that .ci/timed lists for one package.
timed-in = $(GO) test -C $(1) -vet=off -tags long -count=1 -parallel 1 -timeout 20m -run $(call pattern,$(call listed,.ci/timed,$(1))) .
timed-packages = $(sort $(shell awk '/^[a-z]/ { print $$1 }' .ci/timed))

timed: ## ci: run the tests that compare real times, one at a time
	status=0; $(foreach package,$(timed-packages),$(call timed-in,$(package)) || status=1;) exit $$status

examples: bin/etcd ## ci: test the example nodes (examples/README.md lists the packages)
	$(GO) test -vet=off -tags long -count=1 -parallel 3 -timeout 20m $(call skip) ./examples
	$(GO) test -C examples/raftlab -vet=off ./node
	$(GO) test -vet=off -tags long -count=1 -run '^TestDatabase' ./bench/internal/described

bin/etcd: tools/servers/go.mod
	cd tools/servers && $(GO) build -o ../../$@ go.etcd.io/etcd/server/v3

bin/etcd-3.6: cmd/consbench-peers/go.mod
	$(GO) build -C cmd/consbench-peers -o ../../$@ go.etcd.io/etcd/server/v3

bin/libraft-node: $(wildcard examples/libraft/*.[ch])
	@mkdir -p bin
	$(CC) -O2 -Wall -o $@ $(filter %.c,$^) -lraft -ljansson

bin/hashicorp-node: $(wildcard examples/hashicorp/*.go examples/hashicorp/go.*)
	$(GO) build -C examples/hashicorp -o ../../$@ .

short: ## other: run only the quick tests
	$(GO) test -short -vet=off ./...

# The packages whose code or tests start a goroutine or synchronize. The others cannot have a race of their own.
concurrent = $(sort $(dir $(shell grep -rlE --include='*.go' --exclude-dir=consbench-peers \
  '^\s*go [a-zA-Z]|"sync(/atomic)?"|errgroup"' ./bench ./cmd ./netsim ./paxos ./raft)))

concurrent-packages:
	@printf '%s\n' $(concurrent)

# Each integration test runs once in CI: with the race detector if .ci/variants lists it as raced, and otherwise without.
raced = $(call listed,.ci/variants,raced)
unraced = $(filter-out $(raced),$(sort $(shell grep -rhoE --include='*_test.go' '^func TestIntegration[A-Za-z0-9_]+' \
  ./bench ./cmd ./netsim | cut -c 6-)))

race: ## ci: run the tests that have concurrency with the race detector
	@CGO_ENABLED=1 $(GO) test -race -short -vet=off -tags long -timeout 1h \
	  $(call skip,TestLong.* $(if $(strip $(ALL)$(RACE)),,$(unraced))) $(or $(strip $(RACE)),$(concurrent))

# The deliberate bugs are inserted at build time by an overlay.
MUTANTS := -tags mutants -overlay bin/overlay/overlay.json

overlay:
	@$(GO) run ./bench/support/mutant/overlay >/dev/null

mutants: overlay ## ci: check that the deliberate bugs are detected
	$(GO) test $(MUTANTS) -vet=off -run Mutants -count=1 -timeout 1h ./cmd/consbench ./bench/experiment/swarm ./bench/play
# No bug is enabled here, but this build overwrites released memory, which exposes its reuse.
	$(GO) run $(MUTANTS) ./cmd/consbench check --seeds 1000 --quiet --save /dev/null

gate-trial: ## slow: test the CI templates on harmful and harmless changes (slow)
	cd tools/gatetrial && $(GO) run . $(TRIAL)

exec-trial: ## slow: test the CI template for --exec on changes to the Python example
	cd tools/gatetrial && $(GO) test -tags long -count=1 -timeout 1h -v -run TestLongExecTemplate $(call skip) . $(TRIAL)

library-trial: ## slow: test the default gate on changes to the hashicorp example (slow)
	$(GO) test -vet=off -tags long -count=1 -timeout 1h -v -run TestIntegrationHashicorpGate ./examples -gate.trial

live-trial: ## slow: run check in real time on planted bugs in the examples (slow)
	$(GO) test -vet=off -tags long -count=1 -timeout 1h -v -run TestIntegrationLiveTrial ./examples -live.trial $(TRIAL)

table: overlay ## slow: count the seeds needed to detect each deliberate bug (slow)
	$(GO) run $(MUTANTS) ./cmd/consbench mutants --keys=false --kills 1 --seeds 5000

# This command prints the Go files that Git does not ignore, without those that have been deleted.
sources = git ls-files --cached --others --exclude-standard '*.go' | while read -r file; do test ! -e "$$file" || echo "$$file"; done

gofmt:
	@out=$$($(sources) | xargs gofmt -l) || exit; test -z "$$out" || { echo "gofmt would change:"; echo "$$out"; exit 1; }

lint: gofmt overlay ## ci: run gofmt, vet, staticcheck and actionlint
	@GO='$(GO)' .ci/lint
	$(GO) vet $(MUTANTS) ./...
	$(TOOL) actionlint

lint-python: ## ci: run flake8 and mypy on the examples
	flake8 --max-line-length 120 examples
	mypy --strict --cache-dir bin/mypy examples

manual: ## ci: compile the Go programs in the manual of the last release
	@GO='$(GO)' .ci/manual '$(AGAINST)'

vuln: ## slow: run govulncheck (needs network access)
	$(TOOL) govulncheck ./...

fuzz: ## slow: run every fuzz target for FUZZTIME (60s; ONLY=wal selects some)
	@GO='$(GO)' .ci/fuzz '$(FUZZTIME)' '$(ONLY)'

bench: ## results: run the Go benchmarks ten times each, for benchstat
	$(GO) test -run '^$$' -bench . -benchmem -count 10 ./...

soak: ## slow: run the randomized tests on many seeds (30 minutes; 5 hours with SOAK=-long)
	$(GO) run -C tools ./soak $(if $(strip $(TIME)),-time $(TIME)) $(SOAK)

speed: ## compare the speed with the last release (on a quiet machine)
	$(GO) run -C tools ./speed -against '$(AGAINST)' $(SPEED)

NIGHTLY := soak figures-unchanged long integration race examples exec-trial browser release-files fuzz conformance \
  everywhere

nightly: ## run the soak and the other slow checks (several hours)
	$(MAKE) -j1 --keep-going ALL=1 $(NIGHTLY)

prerelease: ## slow: run make nightly and the timings (on a quiet machine)
	$(MAKE) -j1 --keep-going ALL=1 $(NIGHTLY) timed gate-trial library-trial speed

release-files:
	$(GO) test -C tools/dist -vet=off -count=1 -timeout 2h .

kill: ## slow: kill and restart replica processes 1,000 times for each protocol (70 minutes)
	$(GO) test -tags long -count=1 -timeout 3h -v -run 'TestIntegrationKill(Groups)?$$' ./bench/cluster/remote -kill.cycles 1000

# TEST_SERVERS may name a directory that already has etcd and nats-server.
SERVERS := $(abspath $(or $(TEST_SERVERS),bin/servers))

conformance: ## slow: test against real etcd, NATS, ZooKeeper, Patroni, Galera, MariaDB and repmgr clusters (30 minutes)
ifndef TEST_SERVERS
	cd tools/servers && $(GO) build -o '$(SERVERS)/etcd' go.etcd.io/etcd/server/v3
	cd tools/servers && $(GO) build -o '$(SERVERS)/nats-server' github.com/nats-io/nats-server/v2
endif
	cd cmd/consbench-peers && $(GO) test -count=1 -v -run TestNATSLive ./systems -nats.server '$(SERVERS)/nats-server'
	cd cmd/consbench-peers && TEST_SERVERS='$(SERVERS)' $(GO) test -count=1 -timeout 1h -parallel 3 -v -run 'TestConformance|TestStart' . -conformance.full
	$(GO) test -vet=off -tags long -count=1 -timeout 20m -v -run 'TestSQLClusters|TestLostWritesOfClusters|TestDrills' ./examples -sql.clusters

accuracy: ## slow: compare the cost model with live runs of all protocols (6 minutes)
	$(GO) test -vet=off -tags long -count=1 -timeout 20m -v -run TestAccuracy ./bench/experiment/calibrate -calibrate.accuracy

reference: ## other: regenerate the reference of settings, metrics and warnings
	$(GO) test -vet=off -count=1 ./bench/internal/test/reference -update
	$(GO) test -vet=off -count=1 ./bench/config/scenario -run SchemaIsFresh -update
	$(GO) test -vet=off -count=1 ./bench/internal/described -run TestSchema -update

docs: reference pictures ## regenerate the reference, output and pictures in the docs
	$(GO) test -vet=off -tags long -count=1 ./cmd/consbench -run 'TestLongDocs|TestIntegrationGuides' -update
	$(GO) test -C cmd/consbench-peers -vet=off -count=1 -run TestManualTable . -update

pages: ## other: build the lessons as a static site in pages/
	$(GO) run ./cmd/consbench explain --pages pages

peers: ## results: regenerate results/peers.md (100 minutes on a quiet machine)
	cd cmd/consbench-peers && $(GO) build -ldflags '$(LDFLAGS)' -o ../../bin/consbench-peers . && \
	$(GO) run ./cells -program ../../bin/consbench-peers -o ../../results/peers.md $(CELLS)

cluster: ## ci: test a three-container cluster (skipped without Docker)
	@GO='$(GO)' LDFLAGS='$(LDFLAGS)' .ci/cluster

failover: ## results: regenerate results/failover.md (7 minutes on a quiet machine)
	cd cmd/consbench-peers && $(GO) build -ldflags '$(LDFLAGS)' -o ../../bin/consbench-peers .
	-cd tools/servers && $(GO) build -o ../../bin/etcd go.etcd.io/etcd/server/v3 # or that on PATH
	cd cmd/consbench-peers && PATH="$(CURDIR)/bin:$$PATH" $(GO) run ./places -program ../../bin/consbench-peers -o ../../results/failover.md $(FAILOVER)

etcd: ## results: regenerate the tables in results/etcd.md (23 minutes on a quiet Linux machine; ONLY=disks, prefer, quorums, regions or restarts)
	cd cmd/consbench-peers && $(GO) build -ldflags '$(LDFLAGS)' -o ../../bin/consbench-peers .
	cd tools/servers && $(GO) build -o ../../bin/etcd go.etcd.io/etcd/server/v3
	cd cmd/consbench-peers && PATH="$(CURDIR)/bin:$$PATH" $(GO) run ./predictions -program ../../bin/consbench-peers -o ../../results/etcd.md -only '$(ONLY)'

program:
	$(GO) build -o bin/consbench ./cmd/consbench

FIGURES := excerpts figure16 protocols packets disk groups libraft
generate = cd tools/protocols && $(GO) run . -program ../../bin/consbench -root ../..
update-excerpts = $(GO) test -vet=off -tags long -count=1 ./cmd/consbench -update

figures: $(addprefix figures-,$(or $(strip $(ONLY)),$(FIGURES))) ## results: regenerate the simulated figures in results/ (11 CPU minutes; ONLY='packets disk' selects some)

figures-excerpts:
	$(update-excerpts) -run TestLongDocs/results

figures-figure16:
	$(update-excerpts) -run TestLongDocs/results/elections/figure16 -docs.slow

figures-libraft: program bin/libraft-node
	python3 examples/libraft/results.py

figures-%: program
	$(generate) -only '^$*$$'

figures-unchanged:
	$(MAKE) figures ONLY=
	@changed=$$(git status --porcelain results) || exit; \
	  test -z "$$changed" || { echo "these figures differ from the committed ones:"; echo "$$changed"; exit 1; }

groups: program ## results: measure the live figures of results/groups.md (10 minutes on a quiet machine; ONLY='cpu|idle' selects some)
	$(generate) -target groups -commit '$(VERSION)' -only '$(ONLY)'

disk: program ## results: measure the live figures of results/disk.md (a minute on a quiet machine; needs fio)
	$(generate) -target disk -commit '$(VERSION)'

browser: ## ci: test the HTML pages (skipped without a browser)
	cd tools/browser && $(GO) test -count=1 -timeout 1h .

pictures: ## results: retake outdated screenshots (skipped without a browser)
	cd tools/browser && $(GO) test -count=1 -run Pictures -pictures ../../results/pictures .

everywhere: ## slow: check Windows, arm64, macOS and WebAssembly (needs Wine, qemu)
	@GO='$(GO)' .ci/everywhere

dist: ## other: build release archives, packages and images in dist/
	cd tools/dist && $(GO) run . -version '$(VERSION)' -o ../../dist $(DIST)

clean: ## other: remove build output
	rm -rf bin dist pages
