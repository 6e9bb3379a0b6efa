# The parts of `make test`, and the table of protocol rules that is made from its results.

##@ Parts of make test

# internal/tools/testrun runs the tests and records their results here.
RESULTS := build/test
TESTRUN := $(CURDIR)/build/bin/testrun

# The packages of test-real, whose tests use real time, processes or servers. Most of them wait a lot, so
# several run side by side. A test that fails runs again after them, at most twice. All other packages
# belong to test-exact. Their tests are deterministic, so a failure is final.
REAL := /operator/(client|cmd/.+|controllers|docs|examples/.+|internal/.+|queue/.+|runtime/(control/endpoint|election|internal/node|node|producer(/internal/.+)?|worker)|test/demo|workpull)$$
SIDE_BY_SIDE ?= 6
# The slowest packages start first, so that none of them runs alone at the end.
SLOWEST := ./controllers ./runtime/producer ./runtime/worker ./cmd/kubectl-workpull ./queue/postgres ./workpull \
  ./queue/pebble ./cmd/operator ./test/demo ./runtime/node ./runtime/internal/node

# The tests and their servers collect garbage less often, to save time. FAST in settings.mk turns this on.
test-exact test-real test-modules e2e-smoke: export GOGC := $(if $(FAST),400,100)
# By default the race detector sleeps for a second at the end of each package.
test-exact: export GORACE := atexit_sleep_ms=0

# Linking a program takes seconds, and Go does it in every run. With this wrapper of its tools, a program that has not
# changed is copied from the cache folder. e2e-smoke passes it on to the builds of its images and of its release.
LINK_ONCE := $(if $(FAST),$(LESS_GC)) $(TESTRUN) -keep $(WORKPULL_CACHE)/linked
e2e-smoke: export FAST := $(if $(FAST),'-toolexec=$(LINK_ONCE)')
# This passes it on to tests that build a program themselves.
BUILDS_LINK_ONCE := GOFLAGS="$$GOFLAGS '-toolexec=$(LINK_ONCE)'"

# -short leaves out the tests that take minutes or depend on timing.
# -count=1 turns off Go's cache of results, which does not notice the files that a test's child processes read.
# -vet=off saves analyzing every dependency again. `make vet` runs those checks.
# The targets also set RAPID_SEED, which gives property tests the same values in each run. `make race` draws others.
TEST_FLAGS := -short -count=1 -vet=off -timeout 20m -toolexec '$(LINK_ONCE)'

.PHONY: testrun
testrun:
	CGO_ENABLED=0 go build -o $(TESTRUN) ./internal/tools/testrun

# These simulations play fixed seeds in virtual time and start no process, so the same code always has the same result.
# They use Go's cache of results, and run again only if they or a package that they import have changed.
SIMULATIONS := ./controllers/internal/sim ./workpull/internal/sim

# These packages are tested without the race detector, which makes them up to ten times as slow. The charts have
# no Go code, and the state machines and the simulations use one goroutine. The exception is
# TestReportAndPlot, which test-exact runs a second time with the race detector.
NO_RACE := ./charts $(SIMULATIONS) ./workpull/internal/core ./controllers/scaling/sim

# The race detector needs a C compiler. Go looks for only one name, which is gcc on Linux.
GO_CC = $(shell go env CC)
RACE_CC = $(if $(shell command -v $(firstword $(GO_CC))),$(GO_CC),$(firstword $(shell command -v cc clang gcc) $(GO_CC)))

.PHONY: test-exact
test-exact: testrun tools-setup ## Run the deterministic tests: state machines, codecs, simulation, scaling, validation, charts
	CC='$(RACE_CC)' CGO_ENABLED=1 RAPID_SEED=1 $(TESTRUN) -record $(RESULTS)/exact.jsonl $$(go list ./... | grep -vE '$(REAL)' | grep -vxF "$$(go list $(NO_RACE))") -- $(TEST_FLAGS) -race
	$(TESTRUN) -record $(RESULTS)/simulations.jsonl $(SIMULATIONS) -- $(filter-out -count=1,$(TEST_FLAGS))
	RAPID_SEED=1 $(TESTRUN) -record $(RESULTS)/no-race.jsonl $(filter-out $(SIMULATIONS),$(NO_RACE)) -- $(TEST_FLAGS)
	CC='$(RACE_CC)' CGO_ENABLED=1 $(TESTRUN) -record $(RESULTS)/sweep.jsonl ./controllers/scaling/sim -- $(TEST_FLAGS) -race -run '^TestReportAndPlot$$'

.PHONY: test-real
test-real: testrun tools-setup ## Run the tests with real time: actors, processes, queues on disk, and the controllers with an API server
	go list -export -deps -test ./... > /dev/null # so that no compiler runs beside the tests
	packages="$$(go list ./... | grep -E '$(REAL)')"; \
	$(BUILDS_LINK_ONCE) RAPID_SEED=1 $(TESTRUN) -record $(RESULTS)/real.jsonl -again 2 $(SLOWEST) $$packages -- $(TEST_FLAGS) -p $(SIDE_BY_SIDE)

# These tests often wait, so `make test` runs them beside test-exact. The modules test/cluster and bench need Linux.
# Tests of tools run make, which must not inherit -j.
.PHONY: test-modules
test-modules: testrun tools-setup ## Run the tests of the modules relay, tools, test/cluster and bench
	cd relay && $(BUILDS_LINK_ONCE) $(TESTRUN) -record $(CURDIR)/$(RESULTS)/relay.jsonl -again 2 ./... -- $(TEST_FLAGS) -parallel $(SIDE_BY_SIDE)
	cd tools && MAKEFLAGS=--no-print-directory $(TESTRUN) -record $(CURDIR)/$(RESULTS)/tools.jsonl -again 2 ./... -- $(TEST_FLAGS)
ifeq ($(shell uname),Linux)
	cd test/cluster && $(TESTRUN) -record $(CURDIR)/$(RESULTS)/test-cluster.jsonl -again 2 ./... -- $(TEST_FLAGS)
	cd bench && $(TESTRUN) -record $(CURDIR)/$(RESULTS)/bench.jsonl -again 2 ./... -- $(TEST_FLAGS)
endif

.PHONY: conformance
conformance: ## Write evidence/conformance.md from the results of `make test`
	go run ./workpull/internal/conformance

# Reports those errors of verify-conformance that the sources show, without waiting for the tests.
.PHONY: verify-rules
verify-rules:
	go run ./workpull/internal/conformance -early

.PHONY: verify-conformance
verify-conformance: ## Fail if a protocol rule has no passing test, or evidence/conformance.md is out of date
	go run ./workpull/internal/conformance -check
