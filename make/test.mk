# The parts of `make test`, and the table of protocol rules that is made from its results.

##@ Parts of make test

# internal/tools/testrun runs the tests and records their results here.
RESULTS := build/test
# The program is in the cache folder, because GOFLAGS names it and cannot hold every path of a clone.
TESTRUN := $(BIN)/testrun

# The packages of test-real, whose tests use real time, processes or servers. Most of them wait a lot, so
# several run side by side. A test that fails runs again after them, at most twice. The other packages
# belong to test-exact. Their tests are deterministic, so a failure is final.
REAL := /operator/(cmd/.+|examples/.+|internal/.+|plugin/.+|queue/.+|runtime/(internal/(election|endpoint|node|queueurl)|stock|node|producer(/internal/.+)?|worker)|workpull)$$
SIDE_BY_SIDE ?= 4
# The slowest packages start first, so that none of them runs alone at the end.
SLOWEST := ./runtime/producer ./runtime/worker ./queue/postgres ./workpull ./queue/pebble ./runtime/node ./runtime/internal/node

# Go repeats a package's tests only if their code, or a file or variable that they have read, has changed. It does not
# see what child processes read. The children of these packages read files of the repository, so their tests always run.
UNCACHED := ./client ./test/demo ./docs ./queue/internal/crash
# So do those of test-charts and test-programs, which run whole programs and take longer.
PROGRAM_TESTS := ./cmd/kubectl-workpull ./cmd/operator
LIST_CACHED = go list ./... | grep -vxF "$$(go list ./controllers ./charts $(UNCACHED) $(PROGRAM_TESTS))"

# The tests and their servers collect garbage less often, to save time. FAST in settings.mk turns this on.
quick test-exact test-real test-uncached test-controllers test-modules test-charts test-programs e2e-smoke: export GOGC := $(if $(FAST),400,100)

# Linking a program takes seconds, and Go does it in every run. With this wrapper of its tools, a program that has not
# changed is copied from the cache folder. e2e-smoke passes it on to the builds of its images and of its release.
LINK_ONCE := $(if $(FAST),$(LESS_GC)) $(TESTRUN) -keep $(WORKPULL_CACHE)/linked
e2e-smoke: export FAST := $(if $(FAST),'-toolexec=$(LINK_ONCE)')
# GOFLAGS passes it on to tests that build a program themselves.
# RAPID_SEED gives property tests the same values in each run. `make race` draws others.
# Some tests run make, which must not inherit -j.
RUN_TESTS := GOFLAGS="$$GOFLAGS '-toolexec=$(LINK_ONCE)'" RAPID_SEED=1 MAKEFLAGS=--no-print-directory $(TESTRUN)

# -short leaves out the tests that take minutes or depend on timing.
# -vet=off saves analyzing every dependency again. `make vet` runs those checks.
TEST_FLAGS := -short -vet=off -timeout 20m -parallel $(SIDE_BY_SIDE)

.PHONY: testrun
testrun:
	@CGO_ENABLED=0 go build -o $(TESTRUN) ./internal/tools/testrun

.PHONY: test-summary
test-summary: testrun
	$(TESTRUN) -summary $(RESULTS)

.PHONY: test-exact
test-exact: testrun tools-setup ## Run the deterministic tests: state machines, codecs, simulations, scaling and validation
	$(RUN_TESTS) -record $(RESULTS)/exact.jsonl $$($(LIST_CACHED) | grep -vE '$(REAL)') -- $(TEST_FLAGS)

.PHONY: test-real
test-real: testrun tools-setup ## Run the tests with real time: actors, processes and queues on disk
	$(RUN_TESTS) -record $(RESULTS)/real.jsonl -again 2 $(SLOWEST) $$($(LIST_CACHED) | grep -E '$(REAL)') -- $(TEST_FLAGS) -p $(SIDE_BY_SIDE)

.PHONY: test-uncached
test-uncached: testrun tools-setup ## Run the tests of the clients, the manual, the demo and of killed producers
	$(RUN_TESTS) -record $(RESULTS)/uncached.jsonl -again 2 $(UNCACHED) -- $(TEST_FLAGS) -count=1

##@ The other tests of the gate

.PHONY: test-all
test-all: test ## Run make test, test-controllers, test-modules, test-charts and test-programs
	$(MAKE) -o tools-setup test-others
	@$(MAKE) -s -o testrun test-summary

.PHONY: test-others
test-others: tools-setup
	$(MAKE) -o tools-setup -j3 test-controllers test-modules test-programs test-charts

.PHONY: test-controllers
test-controllers: testrun tools-setup ## Run the tests of the reconcilers with a real API server
	$(RUN_TESTS) -record $(RESULTS)/controllers.jsonl -again 2 ./controllers -- $(TEST_FLAGS)

.PHONY: test-programs
test-programs: testrun tools-setup ## Run the tests of the plug-in's and the operator's programs
	$(RUN_TESTS) -record $(RESULTS)/programs.jsonl -again 2 $(PROGRAM_TESTS) -- $(TEST_FLAGS) -count=1

.PHONY: test-charts
test-charts: testrun tools-setup ## Run the tests of the charts
	$(RUN_TESTS) -record $(RESULTS)/charts.jsonl -again 2 ./charts -- $(TEST_FLAGS) -count=1

# These tests always run, because Go does not see changes of files outside a module. test/cluster and bench need Linux.
.PHONY: test-modules
test-modules: testrun tools-setup ## Run the tests of the modules relay, tools, test/cluster and bench
	for m in relay tools $(if $(filter Linux,$(shell uname)),test/cluster bench); do \
	  (cd "$$m" && $(RUN_TESTS) -record $(ROOT)/$(RESULTS)/"$${m//\//-}".jsonl -again 2 ./... -- $(TEST_FLAGS) -count=1) || exit; \
	done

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
