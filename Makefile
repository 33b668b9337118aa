# Run make without arguments to list the targets.
GO      ?= go
TOOL    := $(GO) tool -modfile=tools/linters/go.mod
RELEASE := $(shell sed -n 's/^const Release = "\(.*\)"/\1/p' bench/environment.go)
COMMIT  := $(shell git describe --always --dirty --exclude '*' 2>/dev/null)
# Many builds share a number that ends in -dev, so their version also has the commit.
VERSION ?= $(RELEASE)$(if $(filter %-dev,$(RELEASE)),$(COMMIT:%=-g%))
LDFLAGS := -s -w -X github.com/consbench/consbench/bench.Version=$(VERSION)
FUZZTIME ?= 60s
DIST    ?= # flags of tools/dist, such as -only linux/amd64
PREFIX  ?= /usr/local
TRIAL   ?= # arguments of tools/gatetrial, such as -short
TIME    ?= # a time limit for make soak, such as 10m
SOAK    ?= # flags of tools/soak, such as -long or -only flow
BASE    ?= # the revision from which make check counts changes, such as main (default: HEAD)
ALL     ?= # 1 adds all descriptions to make help
AGAINST ?= 79463b35
SPEED   ?= # flags of tools/speed, such as -budget 40m

# All targets compile as a release and the gate do, so that they share their compiled packages with each other, with
# .ci/run and with other checkouts. Only the race detector needs cgo.
export GOFLAGS := $(filter-out -trimpath,$(shell $(GO) env GOFLAGS)) -trimpath
export CGO_ENABLED ?= 0

.PHONY: help run build install check test docs nightly speed prerelease soak fuzz kill conformance accuracy everywhere vuln
.PHONY: gate-trial exec-trial library-trial live-trial table reference pictures pages dist clean
.PHONY: bench results program figures figures-unchanged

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
	cd tools/dist && $(GO) run . -version '$(VERSION)' -install '$(if $(filter /%,$(destination)),,$(CURDIR)/)$(destination)'

# Tests also wait for timers and files, so more packages run in parallel than there are CPUs.
PARALLEL = $(shell echo $$((2 * $$(getconf _NPROCESSORS_ONLN))))

check: ## run the checks before a commit (BASE=main: all since main)
	@GO='$(GO)' MAKE='$(MAKE_COMMAND)' BASE='$(strip $(BASE))' .ci/check

# make check and .ci/run run go vet, so the test targets skip it. Linking without debug information takes a third less
# time, and the packages of cmd start first because they take longest.
# Each simulation frees its heap. If Go returned those pages at once, the next one would have to fault them in again.
test: export GODEBUG := madvdontneed=0,$(GODEBUG)
test: ## run the unit tests, scripts, golden files and a few seeds
	$(GO) test -vet=off -ldflags=-w -timeout 30m -p $(PARALLEL) ./cmd/... ./...

bin/etcd: tools/servers/go.mod
	cd tools/servers && $(GO) build -o ../../$@ go.etcd.io/etcd/server/v3

bin/etcd-3.6: cmd/consbench-peers/go.mod
	$(GO) build -C cmd/consbench-peers -o ../../$@ go.etcd.io/etcd/server/v3

bin/libraft-node: $(wildcard examples/libraft/*.[ch])
	@mkdir -p bin
	$(CC) -O2 -Wall -o $@ $(filter %.c,$^) -lraft -ljansson

bin/hashicorp-node: $(wildcard examples/hashicorp/*.go examples/hashicorp/go.*)
	$(GO) build -C examples/hashicorp -o ../../$@ .

gate-trial: ## slow: test the CI templates on harmful and harmless changes (slow)
	cd tools/gatetrial && $(GO) run . $(TRIAL)

exec-trial: ## slow: test the CI template for --exec on changes to the Python example
	cd tools/gatetrial && $(GO) test -tags long,nightly -count=1 -timeout 1h -v -run TestLongExecTemplate . $(TRIAL)

library-trial: ## slow: test the default gate on changes to the hashicorp example (slow)
	$(GO) test -vet=off -tags long -count=1 -timeout 1h -v -run TestIntegrationHashicorpGate ./examples -gate.trial

live-trial: ## slow: run check in real time on planted bugs in the examples (slow)
	$(GO) test -vet=off -tags long -count=1 -timeout 1h -v -run TestIntegrationLiveTrial ./examples -live.trial $(TRIAL)

# The deliberate bugs are inserted at build time by an overlay.
table: ## slow: count the seeds needed to detect each deliberate bug (slow)
	overlay=$$($(GO) run ./bench/support/mutant/overlay) && \
	$(GO) run -tags mutants -overlay "$$overlay" ./cmd/consbench mutants --keys=false --kills 1 --seeds 5000

vuln: ## slow: run govulncheck (needs network access)
	$(TOOL) govulncheck ./...

fuzz: ## slow: run every fuzz target for FUZZTIME (60s; ONLY=wal selects some)
	@GO='$(GO)' .ci/fuzz '$(FUZZTIME)' '$(ONLY)'

bench: ## results: run the Go benchmarks ten times each, for benchstat
	$(GO) test -run '^$$' -bench . -benchmem -count 10 ./...

soak: ## slow: run the randomized tests on many seeds (45 minutes; 5 hours with SOAK=-long)
	$(GO) run -C tools ./soak $(if $(strip $(TIME)),-time $(TIME)) $(SOAK)

speed: ## compare the speed with the last release (on a quiet machine)
	$(GO) run -C tools ./speed -against '$(AGAINST)' $(SPEED)

nightly: ## run all checks, including the soak (several hours)
	status=0; .ci/run --nightly || status=1; \
	$(MAKE) -j1 --keep-going soak figures-unchanged fuzz conformance everywhere && exit $$status

prerelease: ## slow: run make nightly, the full trials and make speed (on a quiet machine)
	$(MAKE) -j1 --keep-going nightly gate-trial library-trial speed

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

reference: ## other: regenerate the reference of commands, settings, metrics and warnings
	$(GO) test -vet=off -count=1 ./cmd -run TestCommandsPage -update
	$(GO) test -vet=off -count=1 ./bench/internal/test/reference -update
	$(GO) test -vet=off -count=1 ./bench/config/scenario -run SchemaIsFresh -update
	$(GO) test -vet=off -count=1 ./bench/internal/described -run TestSchema -update

docs: reference pictures ## regenerate the reference, output and pictures in the docs
	$(GO) test -vet=off -tags long -count=1 ./cmd/consbench -run 'TestLongDocs|TestGuideCommands$$' -update
	$(GO) test -C cmd/consbench-peers -vet=off -count=1 -run TestManualTable . -update

pages: ## other: build the lessons as a static site in pages/
	$(GO) run ./cmd/consbench explain --pages pages

# These pages of results/ have live tables. The most important come first.
RESULTS := capacity peers failover etcd groups slow-hardware

results: program ## results: measure the live tables in results/ (23 minutes on a quiet machine; ONLY='peers etcd' selects pages)
	$(GO) build -C cmd/consbench-peers -ldflags '$(LDFLAGS)' -o ../../bin/consbench-peers .
	PATH="$(CURDIR)/bin:$$PATH" $(GO) test -vet=off -tags long -count=1 -timeout 1h -v ./bench/support/repotest \
	  -run TestMeasureResults -results '$(or $(strip $(ONLY)),$(RESULTS))'

program:
	$(GO) build -ldflags '$(LDFLAGS)' -o bin/consbench ./cmd/consbench

FIGURES := excerpts claims libraft
update-excerpts = $(GO) test -vet=off -tags long -count=1 -timeout 1h ./cmd/consbench -update -docs.slow

figures: $(addprefix figures-,$(or $(strip $(ONLY)),$(FIGURES))) ## results: regenerate the simulated output in results/, and test its claims (ONLY='protocols claims' selects some)

figures-excerpts:
	$(update-excerpts) -run TestLongDocs/results

figures-claims:
	$(GO) test -vet=off -tags long -count=1 -timeout 1h -v ./bench/internal/test/claims -claims

figures-libraft: program bin/libraft-node
	python3 examples/libraft/results.py

figures-%: results/%.md
	$(update-excerpts) -run 'TestLongDocs/$<'

# The description of a chart names the machine.
figures-unchanged:
	$(MAKE) figures ONLY=
	@changed=$$(git status --porcelain results ':!*.svg') || exit; \
	  test -z "$$changed" || { echo "these figures differ from the committed ones:"; echo "$$changed"; exit 1; }

pictures: ## results: retake outdated screenshots (skipped without a browser)
	cd tools/browser && $(GO) test -count=1 -run Pictures -pictures ../../results/pictures .

everywhere: ## slow: check Windows, arm64, macOS and WebAssembly (needs Wine, qemu)
	@GO='$(GO)' .ci/everywhere

dist: ## other: build release archives, packages and images in dist/
	cd tools/dist && $(GO) run . -version '$(VERSION)' -o ../../dist $(DIST)

clean: ## other: remove build output
	rm -rf bin dist pages
