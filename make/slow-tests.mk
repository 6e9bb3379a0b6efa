# Tests that take too long for `make test`. `make check-all` runs most of them.

##@ Slow tests and simulations

.PHONY: test-long
test-long: test-setup ## The slow tests of the demo, the charts, the page, the simulations, the outbox, the ways of installing and the release, which make test leaves out
	go test -count=1 -vet=off -timeout 30m ./charts ./cmd/operator ./test/demo ./workpull/internal/sim ./controllers/internal/sim
	go test -count=1 -vet=off -run 'TestNoJobDiesInAnOutage|TestAnOutageIsShown|TestPageNamesEachPermission|TestPageFollowsAStandby|TestAPoisonedWorker|TestRecipe' ./runtime/producer ./cmd/kubectl-workpull
	cd tools && go test -count=1 -vet=off -timeout 30m ./...
	cd relay && go test -count=1 -vet=off -timeout 30m ./internal/outbox

# These packages are tested without the race detector, which makes them up to ten times as slow. The charts have
# no Go code, and the state machines and the simulations use one goroutine. The exception is
# TestOwnTraceIsPlayedAndDrawn, which has a command of its own.
NO_RACE := ./charts ./controllers/internal/sim ./workpull/internal/sim ./workpull/internal/core ./controllers/scaling/sim

# The race detector needs a C compiler. Go looks for only one name, which is gcc on Linux.
GO_CC = $(shell go env CC)
RACE_CC = $(if $(shell command -v $(firstword $(GO_CC))),$(GO_CC),$(firstword $(shell command -v cc clang gcc) $(GO_CC)))

.PHONY: race
race: compiler-setup test-setup brokers-setup ## The tests of all concurrent code with the race detector, including slow ones
	CC='$(RACE_CC)' CGO_ENABLED=1 go test -race -count=1 -vet=off -timeout 60m $$(go list ./... | grep -vxF "$$(go list $(NO_RACE))")
	CC='$(RACE_CC)' CGO_ENABLED=1 go test -race -count=1 -vet=off -short -run '^TestOwnTraceIsPlayedAndDrawn$$' ./controllers/scaling/sim
	cd relay && CC='$(RACE_CC)' CGO_ENABLED=1 go test -race -count=1 -vet=off -timeout 60m ./...

# The servers of docs/guides/handlers.md. Debian's gunicorn is too old, and Debian 12 has no llama.cpp.
SERVER_PACKAGES := python=3.11 django=5 fastapi uvicorn flask=3 gunicorn=25 gguf 'llama.cpp=*=cpu*'
SERVERS := $(BIN)/servers-$(firstword $(shell echo $(SERVER_PACKAGES) | cksum))

.PHONY: test-servers
test-servers: servers-setup ## Run the manual's table of servers with the real ones (needs micromamba or conda, and 1.3 GB)
	PATH="$(SERVERS)/bin:$$PATH" go test -count 1 -vet=off -v -run '^TestServers' ./cmd/kubectl-workpull -args -servers $(SERVERS)

# What users run with serve. Node.js gets its packages from the lock file in testdata.
FRAMEWORK_PACKAGES := python=3.13 django=6 psycopg=3 psycopg-pool sentry-sdk=2 opentelemetry-sdk pandas pydantic gevent bun pyright \
  celery=5.6 django-celery-results redis-py redis-server
FRAMEWORK_TESTDATA := cmd/kubectl-workpull/testdata/frameworks
FRAMEWORKS := $(BIN)/frameworks-$(firstword $(shell echo $(FRAMEWORK_PACKAGES) | cat - $(FRAMEWORK_TESTDATA)/package-lock.json | cksum))

.PHONY: test-frameworks
test-frameworks: frameworks-setup ## Run serve with real Django, PostgreSQL, ffmpeg, Sentry, OpenTelemetry, Next.js and Bun (needs micromamba or conda; RUN selects tests)
	PATH="$(FRAMEWORKS)/bin:$$PATH" go test -count 1 -vet=off -v -timeout 30m -run '^TestFrameworks.*$(RUN)' ./cmd/kubectl-workpull -args -frameworks $(FRAMEWORKS)

.PHONY: test-released
test-released: languages-setup ## Mix the programs of RELEASED with those of the working tree, or of the commit CURRENT, and compare what they do (RUN selects cases)
	CURRENT=$(call quoted,$(CURRENT)) WORKPULL_REQUIRE_PROGRAMS=1 go test -tags e2e -count 1 -vet=off -timeout 1h -parallel 4 -v -run '$(RUN)' ./test/released

# The scenarios mostly wait, so all run at once. With OPERATOR_COMMIT, the operator and its CRDs are those of that commit.
.PHONY: test-karpenter
test-karpenter: $(KARPENTER) $(KWOK) cluster-build ## Run the operator, or that of OPERATOR_COMMIT, beside Karpenter, and print node-seconds and the waits of jobs (RUN selects scenarios)
	scratch="$$(mktemp -d)"; trap 'rm -rf "$$scratch"' EXIT; sources=$(ROOT); commit=$(call quoted,$(OPERATOR_COMMIT)); \
	if [ -n "$$commit" ]; then sources="$$scratch"; git archive "$$commit" | tar -x -C "$$sources"; fi; \
	go -C "$$sources" build -ldflags "-s -w" -o "$$scratch/operator" ./cmd/operator; \
	assets="$$($(CLUSTER_TOOL) assets)"; kubernetes="$$(dirname "$$(readlink "$$assets/kube-apiserver")")"; \
	KUBEBUILDER_ASSETS="$$assets" SCHEDULER="$$kubernetes/kube-scheduler" CONTROLLER_MANAGER="$$kubernetes/kube-controller-manager" \
	  OPERATOR="$$scratch/operator" OPERATOR_SOURCES="$$sources" OPERATOR_COMMIT="$$commit" \
	  go test -tags e2e -count 1 -vet=off -timeout 1h -parallel 16 -v -run 'TestKarpenter/$(RUN)' ./test/load

SERVE_TESTS := TestServe TestServeKeepsJobsApart TestServeOutlastsItsAgentAndEndsAfterSIGTERM TestServeLetsANodeProgramFlush TestExamplesGreetAndFinishTheirJobAfterCtrlC TestGuidesLeadToAResultOnALaptop
CLIENT_GO_TEST := go test -count 1 -vet=off -v

# With TEST_CLIENT_VERSIONS, the tests check the versions that their scripts report.
.PHONY: test-clients
test-clients: clients-setup assets $(JS_TOOLS) ## Test the clients and serve on the oldest and the newest Python and Node.js (needs micromamba or conda)
	@mkdir -p build/test-clients
	@for versions in $(CLIENT_VERSIONS); do \
	  bin=$(BIN)/clients-$$versions/bin log=build/test-clients/$$versions.log; \
	  export PATH="$$bin:$$PATH" WHEEL_PYTHON=$$bin/python3 AIOHTTP_PYTHON=$$bin/python3 PYTHONNOUSERSITE=1 TEST_CLIENT_VERSIONS=$$versions; \
	  { $(CLIENT_GO_TEST) -skip '^TestMeasure' ./client && \
	    $(CLIENT_GO_TEST) -run "^($$(echo $(SERVE_TESTS) | tr ' ' '|'))\$$" ./cmd/kubectl-workpull; } > $$log 2>&1 || { cat $$log; exit 1; }; \
	  if grep -e '--- SKIP' $$log; then echo "no test may be skipped: $$log has the reason" >&2; exit 1; fi; \
	  for test in TestScriptsRunOnTheChosenVersions $(SERVE_TESTS); do \
	    grep -q "^--- PASS: $$test " $$log || { echo "$$test did not run" >&2; exit 1; }; \
	  done; \
	  grep -o 'running on .*' $$log | sort -u; \
	  echo "$$(grep -c -e '--- PASS' $$log) tests passed, and none was skipped"; \
	done

.PHONY: crash
crash: postgres-setup ## Kill producers of each durable queue and check that no job is lost (KILLS=500)
	KILLS=$(or $(KILLS),500) go test -count 1 -timeout 60m -v ./queue/internal/crash
	go test -count 1 -timeout 20m -tags failpoints -run '^TestS33Crash$$' ./queue/postgres
	go test -tags e2e -count 1 -timeout 20m ./test/restart

# The producer of the newest release, with which the relay must work too.
RELEASED_PRODUCER := $(ROOT)/build/relaytest/workpull-$(RELEASED)

.PHONY: test-relay
test-relay: postgres-setup brokers-setup ## Kill relays, the producer and each source's server, and check that each message becomes one job (KILLS=100)
	go test -count 1 -vet=off ./internal/testing/rabbittest ./internal/testing/mototest
	cd relay && go test -count 1 -vet=off -timeout 30m ./internal/rabbitmq ./internal/sqs
	cd relay && KILLS=$(or $(KILLS),100) go test -count 1 -vet=off -timeout 90m -v ./internal/suite
	sources="$$(mktemp -d)"; trap 'rm -rf "$$sources"' EXIT; git archive $(RELEASED) | tar -x -C "$$sources"; \
	go -C "$$sources" build -ldflags "-s -w" -o $(RELEASED_PRODUCER) ./cmd/workpull
	cd relay && KILLS=10 TEST_WORKPULL_PROGRAM=$(RELEASED_PRODUCER) go test -short -count 1 -vet=off -timeout 30m ./internal/suite

# The test runs as a program of its own, because `go test` exits with 1 after an interrupt.
.PHONY: brokers
brokers: brokers-setup ## Run RabbitMQ 3, RabbitMQ 4 and moto on 127.0.0.1 until Ctrl-C, and print a relay's command for each
	go -C relay test -c -vet=off -o $(ROOT)/build/relaytest/suite.test ./internal/suite
	cd relay/internal/suite && exec $(ROOT)/build/relaytest/suite.test -test.run '^TestServe$$' -serve

.PHONY: memory
memory: postgres-setup ## Put a producer under heavy loads and check that it stays below 512 MiB (RUN selects loads)
	go test -tags e2e -count 1 -timeout 3h -v -run '$(RUN)' ./test/memory

.PHONY: link
link: ## Run jobs across slow and distant links, as root (RUN selects cases)
	go test -tags e2e -count 1 -timeout 1h -v -run '$(RUN)' ./test/link

.PHONY: mutants verify-mutants
mutants: ## Inject faults into the state machines, and fail if no test detects one: a table in build/mutants.md
	@mkdir -p build
	go run ./workpull/internal/mutants > build/mutants.md

verify-mutants: mutants

# Each fuzz target of the root module and the relay, as folder:name.
FUZZ_TARGETS = $(shell git grep --untracked --no-line-number -oE '^func Fuzz[A-Za-z0-9_]+' -- '*_test.go' ':!bench' ':!test/cluster' ':!tools' | sed -E 's|/[^/]*:func |:|' | sort)
# FUZZTIME is a number of inputs by default. With a duration, Go's fuzzer sometimes reports its own deadline as a failure.
FUZZTIME ?= 20000x

.PHONY: fuzz
fuzz: ## Fuzz each parser of requests, answers, messages and files: make fuzz FUZZTIME=5m
	@[ -n "$(firstword $(FUZZ_TARGETS))" ] || { echo "found no fuzz target: run this in a Git checkout" >&2; exit 1; }
	for target in $(FUZZ_TARGETS); do \
	  go -C "$${target%%:*}" test -vet=off -run '^$$' -fuzz "^$${target#*:}$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 100x .; \
	done

.PHONY: sim
sim: ## Simulate the work-pulling protocol and the operator under faults, with fixed seeds
	go test -count 1 ./workpull/internal/sim ./controllers/internal/sim

.PHONY: soak-pools
soak-pools: ## Simulate the operator with new seeds, for DURATION=1h
	go test -count 1 -timeout 0 ./controllers/internal/sim -run TestSeeds -args -first $(or $(FIRST),100000) -duration $(or $(DURATION),10m)

.PHONY: soak
soak: ## Simulate the work-pulling protocol, and compare tags and keys with their model, with new seeds, each for DURATION=1h or SEEDS=100000
	go test -count 1 -timeout 0 ./workpull/internal/sim -run 'TestSeeds|TestApplication' -v -args -parallel 0 -first $(or $(FIRST),100000) \
	  $(if $(SEEDS),-seeds $(SEEDS),-duration $(or $(DURATION),10m))
	go test -count 1 -timeout 0 ./test/model -v -args -first $(or $(FIRST),100000) \
	  $(if $(SEEDS),-seeds $(SEEDS),-duration $(or $(DURATION),10m))

# The same seeds give the same figures, so the results are committed.
.PHONY: sim-scaling
sim-scaling: ## Simulate scalers on public traces into evidence/scaling.*, or on the CSV file TRACE with START, MAX, CONCURRENCY and PLOT
ifneq ($(origin TRACE),undefined)
	@go run ./controllers/scaling/sim -trace $(call quoted,$(TRACE)) -start $(or $(START),30s) -max $(or $(MAX),0) -concurrency $(or $(CONCURRENCY),1) -plot $(call quoted,$(PLOT))
else
	go run ./controllers/scaling/sim -plot evidence/scaling.svg -page evidence/scaling.md
endif

.PHONY: verify-scaling
verify-scaling: ## Fail if evidence/scaling.* is out of date
	before="$$(cksum evidence/scaling.*)"; $(MAKE) sim-scaling; \
	[ "$$before" = "$$(cksum evidence/scaling.*)" ] || { echo "evidence/scaling.* was out of date: commit the result of make sim-scaling" >&2; exit 1; }

.PHONY: screenshots
screenshots: browser-setup ## Take pictures of the page, light and dark, into build/screenshots
	mkdir -p build/screenshots
	go test -count 1 ./cmd/kubectl-workpull -run TestScreenshots -screenshots $(ROOT)/build/screenshots
