# Workpull. `make` lists the targets. Everything that is built or downloaded
# goes to the cache folder and build/.

# macOS has make 3.81, which ignores .SHELLFLAGS.
SHELL := /bin/bash -euo pipefail
.DEFAULT_GOAL := help
.DELETE_ON_ERROR:
MAKEFLAGS += --no-print-directory

# The cache folder: WORKPULL_CACHE, or workpull in the user's cache folder.
override WORKPULL_CACHE := $(abspath $(or $(WORKPULL_CACHE),$(or $(XDG_CACHE_HOME),$(HOME)/.cache)/workpull))
$(if $(word 2,$(WORKPULL_CACHE)),$(error the path of the cache folder has a space: set WORKPULL_CACHE to one without))
export WORKPULL_CACHE
BIN := $(WORKPULL_CACHE)/bin

# Images are named $(IMAGE_PREFIX)/<name>:$(IMAGE_TAG).
IMAGE_PREFIX ?= localhost/workpull
IMAGE_TAG ?= dev
export IMAGE_PREFIX IMAGE_TAG

# The compiler, vet and the linker collect garbage less often, which saves a quarter of their
# time. Their output is the same, and the programs that they build do not get the variables.
# On a machine with little memory, run `make FAST=`.
FAST ?= '-toolexec=env GOGC=400 GOMEMLIMIT=3GiB'
USER_GOFLAGS := $(shell go env GOFLAGS)
export GOFLAGS := $(USER_GOFLAGS) $(if $(findstring -toolexec,$(USER_GOFLAGS)),,$(FAST))

# The race detector needs cgo; everything that is shipped is built without.
# With gRPC's request traces, which are unused, the linker keeps every method of every type:
# the program of a producer's pods is half as large again.
GO_BUILD := CGO_ENABLED=0 go build -trimpath -tags grpcnotrace -ldflags "-s -w"
CLUSTER_TOOL := cd test/cluster && go run ./cmd/cluster

# Modules of this repository that hold code of ours.
MODULES := . test/cluster test/cluster/modules/kube-router tools bench bench/peers
# Modules that share Kubernetes' libraries. Their dependencies have the same versions (tools/README.md).
ALIGNED := . bench tools tools/helm tools/kustomize $(wildcard test/cluster/modules/*)

# The tools (tools/README.md) are put into the cache once for each state of their go.mod.
# $(call version,folder,module): what the folder's go.mod requires.
version = $(shell awk '{ for (i = 1; i < NF; i++) if ($$i == "$(2)" && $$(i+1) ~ /^v/) print $$(i+1) }' tools/$(1)/go.mod)

# $(call cached,folder,name): the path of a tool in the cache.
cached = $(BIN)/tools-$(2)-$(firstword $(shell cksum tools/$(1)/go.mod))/$(2)

# $(call installed,name,major version): the program in PATH, if it has that version.
installed = $(shell $(1) version 2> /dev/null | grep -qE '(^|"|/)$(2)\.' && command -v $(1))

HELM_VERSION := $(call version,helm,helm.sh/helm/v4)
GOLANGCI_LINT_VERSION := $(call version,golangci-lint,github.com/golangci/golangci-lint/v2)

# $(call given,variable,path in the cache): the program that the caller's variable names, if it is set.
given = $(if $(filter-out $(2),$($(1))),$(abspath $(or $(shell command -v '$($(1))'),$(error $(1) is $($(1)): want a program, or leave $(1) unset))),$($(1)))

CACHED_HELM := $(call cached,helm,helm)
CACHED_KUSTOMIZE := $(call cached,kustomize,kustomize)
override HELM := $(or $(call given,HELM,$(CACHED_HELM)),$(call installed,helm,v4),$(CACHED_HELM))
override KUSTOMIZE := $(or $(call given,KUSTOMIZE,$(CACHED_KUSTOMIZE)),$(call installed,kustomize,v5),$(CACHED_KUSTOMIZE))
export HELM KUSTOMIZE
GOLANGCI_LINT := $(call cached,golangci-lint,golangci-lint)
export KWOK := $(call cached,kwok,kwok)
CONTROLLER_GEN := $(call cached,.,controller-gen)
JS_TOOLS := $(BIN)/tools-js-$(firstword $(shell cksum tools/js/package-lock.json))/node_modules

# The folder of etcd, kube-apiserver and kubectl. `make assets` fills the default.
CACHED_ASSETS := $(BIN)/assets
export KUBEBUILDER_ASSETS := $(or $(KUBEBUILDER_ASSETS),$(CACHED_ASSETS))

# Built programs come from conda-forge where it has them. `make CONDA=` builds them from source.
CONDA := $(firstword $(shell command -v micromamba mamba conda))

# The newest release. No program or manifest that was written against it may break.
export RELEASED := ea4bb45

# Prometheus tests the alerts and the dashboard: the one in PATH, or else Debian's.
export PROMTOOL := $(or $(shell command -v promtool),$(BIN)/prometheus/promtool)
export PROMETHEUS := $(or $(shell command -v prometheus),$(BIN)/prometheus/prometheus)

# Checks build without the paths of this folder, so that all clones share Go's
# build cache.
CHECKS := vet lint lint-words lint-go lint-workflows verify verify-api testrun test test-exact test-real test-modules test-long test-servers race conformance verify-conformance \
  check-all crash memory link fuzz mutants sim sim-scaling soak soak-pools \
  bench-elastic e2e e2e-smoke e2e-up e2e-images e2e-python-image e2e-shell-image e2e-run e2e-down chaos chaos-run cluster-build cluster-up cluster-down
$(CHECKS): export GOFLAGS := -buildvcs=false -trimpath $(FAST)
$(CHECKS): export CGO_ENABLED := 0

##@ General

.PHONY: help
help: ## Show this list
	@awk 'BEGIN { FS = ":.*## " } \
	  /^##@ / { printf "\n%s\n", substr($$0, 5) } \
	  /^[a-zA-Z0-9_-]+:.*## / { printf "  %-19s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

.PHONY: build
build: ## Build the binaries into build/bin
	@mkdir -p build/bin
	for cmd in cmd/*/; do $(GO_BUILD) -o build/bin/ "./$$cmd"; done

.PHONY: clean
clean: ## Remove build/ (the cache folder stays)
	rm -rf build

##@ Code

PROTO = $(shell git ls-files --cached --others --exclude-standard '*.proto' | grep -v testdata)

.PHONY: generate
generate: $(CONTROLLER_GEN) generate-js ## Generate deepcopy, CRDs, RBAC, protobuf code, the charts' copies, the reference pages and the client's JavaScript
	cd tools && go run ./protogen -root .. $(PROTO)
	cd tools && go run ./protogen -root .. -plugin 'go tool protoc-gen-go-grpc' $(PROTO)
	$(CONTROLLER_GEN) object paths=./api/...
	$(CONTROLLER_GEN) crd:generateEmbeddedObjectMeta=true paths=./api/... output:crd:dir=config/crd/bases
	go run ./internal/tools/crdgen config/crd/bases
	$(CONTROLLER_GEN) rbac:roleName=workpull-operator paths=./controllers/... output:rbac:dir=config/rbac
	mkdir -p charts/workpull-crds/files charts/workpull/files
	rm -f charts/workpull-crds/files/*.yaml
	cp config/crd/bases/*.yaml charts/workpull-crds/files/
	cp config/rbac/role.yaml charts/workpull/files/role.yaml
	go run ./internal/tools/refgen

# The output is committed, so that npm installs the client from a clone without a build.
.PHONY: generate-js
generate-js: $(JS_TOOLS)
	$(JS_TOOLS)/.bin/tsc --project client/typescript

.PHONY: verify
verify: verify-format verify-rules verify-generated verify-api verify-aligned verify-tidy ## Check formatting, generated files, the released API and go.mod files

.PHONY: verify-api
verify-api:
	cd tools && go run ./apicheck -root .. -accepted $(CURDIR)/tools/apicheck/accepted.txt $(RELEASED)

# Compares the files before and after, not with git: work in progress can be
# verified too.
GENERATED = git ls-files --cached --others --exclude-standard -- \
  '*.pb.go' '*zz_generated*' config/crd/bases config/rbac/role.yaml charts/workpull-crds/files charts/workpull/files \
  docs/reference client/typescript/dist

.PHONY: verify-generated
verify-generated:
	@mkdir -p build
	$(GENERATED) | sort | xargs sha256sum > build/generated.before
	$(MAKE) generate > build/generate.log 2>&1 || { cat build/generate.log; exit 1; }
	$(GENERATED) | sort | xargs sha256sum > build/generated.after
	diff build/generated.before build/generated.after || { echo "generated files were out of date: commit the result of make generate" >&2; exit 1; }

# It may ask the module proxy, which can fail once. Modules without code of ours are
# left out: they pin programs, whose builds fail when a requirement is missing, and
# `go mod tidy` downloads what the tests of their dependencies need.
.PHONY: verify-tidy
verify-tidy:
	for m in $(MODULES); do \
	  (cd "$$m" && (go mod tidy -diff || go mod tidy -diff || go mod tidy -diff)) || \
	    { echo "$$m/go.mod is not tidy: run go mod tidy there" >&2; exit 1; }; \
	done

.PHONY: align
align: ## Give the dependencies that modules share one version, so that they are compiled once
	cd tools && go run ./align $(addprefix ../,$(ALIGNED))

.PHONY: verify-aligned
verify-aligned:
	cd tools && go run ./align -check $(addprefix ../,$(ALIGNED))

.PHONY: verify-format
verify-format:
	out="$$(git ls-files --cached --others --exclude-standard '*.go' | xargs gofmt -l)"; \
	if [ -n "$$out" ]; then printf 'not formatted by gofmt:\n%s\n' "$$out" >&2; exit 1; fi

.PHONY: vet
vet: ## Compile everything, tests too, and run go vet; check the types for macOS, and the plug-in's for Windows
	for m in $(MODULES); do (cd "$$m" && go vet -tags e2e,cluster ./...); done
	go vet -tags failpoints ./queue/...
	cd tools && GOGC=$(if $(FAST),400,100) go run ./crosscheck -root .. -tests darwin/arm64 ./...
	cd tools && GOGC=$(if $(FAST),400,100) go run ./crosscheck -root .. windows/amd64 ./cmd/kubectl-workpull

.PHONY: lint
lint: lint-words lint-go lint-js lint-python lint-dependencies lint-charts lint-workflows ## Wording, golangci-lint, ESLint and tsc, flake8 and mypy, dependency directions, helm lint, actionlint

.PHONY: lint-words
lint-words:
	cd tools && go run ./words -root .. $(if $(UPDATE),-update)

# Like the compiler, the linters collect garbage less often.
lint-go: export GOGC := $(if $(FAST),400,100)
lint-go: export GOMEMLIMIT := 3GiB

.PHONY: lint-go
lint-go: $(GOLANGCI_LINT)
	for m in $(MODULES); do (cd "$$m" && $(GOLANGCI_LINT) run --config $(CURDIR)/.golangci.yml ./...); done

.PHONY: lint-js
lint-js: $(JS_TOOLS)
	NODE_PATH=$(JS_TOOLS) $(JS_TOOLS)/.bin/eslint --config tools/js/eslint.config.cjs internal/plugin/page/static client bench/peers examples/node cmd/kubectl-workpull/testdata/serve
	$(JS_TOOLS)/.bin/tsc --project tools/js
	$(JS_TOOLS)/.bin/tsc --project client/typescript --noEmit
	$(JS_TOOLS)/.bin/tsc --project tools/js/tsconfig.node.json --typeRoots $(JS_TOOLS)/@types

PYTHON_CLIENT := client/python/workpull $(wildcard client/python/*.py client/testdata/*.py) test/e2e/caller.py
PYTHON_CLIENT += examples/python/worker.py cmd/kubectl-workpull/testdata/serve/handlers.py

.PHONY: lint-python
lint-python: python-linters-setup
	flake8 --max-line-length 140 $(PYTHON_CLIENT)
	mypy --strict --python-version 3.10 --cache-dir build/mypy $(PYTHON_CLIENT)

.PHONY: python-linters-setup
python-linters-setup:
	@if ! command -v flake8 > /dev/null || ! command -v mypy > /dev/null || ! { /usr/bin/python3 -c 'import aiohttp' || python3 -c 'import aiohttp'; } 2> /dev/null; then \
	  echo "the Python client is checked with flake8, mypy and aiohttp's types: installing Debian's"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install flake8, mypy and aiohttp yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends flake8 mypy python3-aiohttp; \
	fi

# depguard sees what a package imports itself; this sees what it links.
# Older versions of Olric lose members that start together (docs/decisions/001).
OLRIC_MIN := v0.3.18

.PHONY: lint-dependencies
lint-dependencies:
	@if go list -deps ./cmd/operator | grep -E 'goakt|workpull/operator/workpull'; then echo "cmd/operator must not link GoAkt" >&2; exit 1; fi
	@if go list -deps ./workpull/... | grep -E '^(k8s\.io|sigs\.k8s\.io)/'; then echo "workpull must not link Kubernetes" >&2; exit 1; fi
	@if go list -deps ./runtime/worker/... | grep -E '^(k8s\.io|sigs\.k8s\.io)/' | grep -vx k8s.io/utils/clock; then \
	  echo "runtime/worker must not link Kubernetes: import runtime/internal/node, not runtime/node" >&2; exit 1; fi
	@olric="$$(go list -m -f '{{.Version}}' github.com/tochemey/olric)"; \
	if [ "$$(printf '%s\n' $(OLRIC_MIN) "$$olric" | sort -V | head -n 1)" != $(OLRIC_MIN) ]; then \
	  echo "github.com/tochemey/olric is $$olric, want $(OLRIC_MIN) or newer (docs/decisions/001)" >&2; exit 1; fi

.PHONY: lint-charts
lint-charts: $(HELM)
	$(HELM) lint --strict charts/workpull charts/workpull-crds

.PHONY: lint-workflows
lint-workflows:
	cd tools && go tool actionlint ../.github/workflows/*

##@ Tests

# internal/tools/testrun runs the tests and records their results here.
RESULTS := build/test
TESTRUN := $(CURDIR)/build/bin/testrun

# Packages whose tests meet real time, processes or servers. Most of them wait a lot, so
# several run side by side. A test that fails runs again after them, at most twice. All other
# packages are exact: their tests have the race detector and never run again.
REAL := /operator/(client|cmd/.+|controllers|docs|examples/.+|internal/.+|queue/.+|runtime/(control/endpoint|election|internal/node|node|producer|worker)|test/demo|workpull)$$
SIDE_BY_SIDE ?= 6
# The slowest packages start first, so that none of them runs alone at the end.
SLOWEST := ./controllers ./runtime/producer ./runtime/worker ./cmd/kubectl-workpull ./queue/postgres ./workpull \
  ./queue/pebble ./cmd/operator ./test/demo ./runtime/node ./runtime/internal/node

# Like the compiler, the tests and their servers collect garbage less often.
test-exact test-real test-modules e2e-smoke: export GOGC := $(if $(FAST),400,100)
# By default the race detector sleeps for a second at the end of each package.
test-exact: export GORACE := atexit_sleep_ms=0

# Tests that need luck or minutes are left out by -short. RAPID_SEED gives
# property tests the same values in each run; `make race` draws others. -count=1
# keeps Go from repeating an old result: it does not see the files that a test's
# child processes read. `make vet` has the checks that -vet=off leaves out; here they
# would analyze every dependency, twice.
TEST_FLAGS := -short -count=1 -vet=off -timeout 20m

.PHONY: test
test: tools-setup ## All tests that a change has to pass; those whose program is missing are skipped
	rm -rf $(RESULTS)
	$(MAKE) -o tools-setup test-exact
	$(MAKE) -o tools-setup test-modules
	$(MAKE) -o tools-setup test-real
	$(TESTRUN) -summary $(RESULTS)

.PHONY: testrun
testrun:
	CGO_ENABLED=0 go build -o $(TESTRUN) ./internal/tools/testrun

# The race detector has nothing to find in these, and makes them up to ten times as slow. The tests of the state
# machines and the simulations have one goroutine, except one that runs again with it, and the charts have no Go.
NO_RACE := ./charts ./controllers/internal/sim ./workpull/internal/sim ./workpull/internal/core ./controllers/scaling/sim

# The race detector needs a C compiler. Go looks for only one name, which is gcc on Linux.
GO_CC = $(shell go env CC)
RACE_CC = $(if $(shell command -v $(firstword $(GO_CC))),$(GO_CC),$(firstword $(shell command -v cc clang gcc) $(GO_CC)))

.PHONY: test-exact
test-exact: testrun tools-setup ## State machines, codecs, simulation, scaling, validation, charts
	CC='$(RACE_CC)' CGO_ENABLED=1 RAPID_SEED=1 $(TESTRUN) -record $(RESULTS)/exact.jsonl $$(go list ./... | grep -vE '$(REAL)' | grep -vxF "$$(go list $(NO_RACE))") -- $(TEST_FLAGS) -race
	RAPID_SEED=1 $(TESTRUN) -record $(RESULTS)/no-race.jsonl $(NO_RACE) -- $(TEST_FLAGS)
	CC='$(RACE_CC)' CGO_ENABLED=1 $(TESTRUN) -record $(RESULTS)/sweep.jsonl ./controllers/scaling/sim -- $(TEST_FLAGS) -race -run '^TestReportAndPlot$$'

.PHONY: test-real
test-real: testrun tools-setup ## Actors, processes, queues on disk, and the controllers against a real API server
	go list -export -deps -test ./... > /dev/null # so that no compiler runs beside the tests
	packages="$$(go list ./... | grep -E '$(REAL)')"; \
	RAPID_SEED=1 $(TESTRUN) -record $(RESULTS)/real.jsonl -again 2 $(SLOWEST) $$packages -- $(TEST_FLAGS) -p $(SIDE_BY_SIDE)

# The cluster and the benchmarks are made for Linux.
.PHONY: test-modules
test-modules: testrun tools-setup
	cd tools && $(TESTRUN) -record $(CURDIR)/$(RESULTS)/tools.jsonl -again 2 ./... -- $(TEST_FLAGS)
ifeq ($(shell uname),Linux)
	cd test/cluster && $(TESTRUN) -record $(CURDIR)/$(RESULTS)/test-cluster.jsonl -again 2 ./... -- $(TEST_FLAGS)
	cd bench && $(TESTRUN) -record $(CURDIR)/$(RESULTS)/bench.jsonl -again 2 ./... -- $(TEST_FLAGS)
endif

.PHONY: check-all
check-all: ## Run the checks that .ci/run leaves out, and print a table. ONLY=race,soaks selects parts
	@cd tools && go build -o $(CURDIR)/build/bin/checkall ./checkall
	@WORKPULL_REQUIRE_PROGRAMS=1 build/bin/checkall -make $(call quoted,$(MAKE_COMMAND)) -only $(call quoted,$(ONLY))

.PHONY: test-long
test-long: test-setup ## The slow tests of the demo, the charts, the ways of installing and the release, which make test leaves out
	go test -count=1 -vet=off -timeout 30m ./charts ./cmd/operator ./test/demo
	cd tools && go test -count=1 -vet=off -timeout 30m ./...

.PHONY: race
race: test-setup ## The tests of all concurrent code with the race detector, including slow ones
	CC='$(RACE_CC)' CGO_ENABLED=1 go test -race -count=1 -vet=off -timeout 60m $$(go list ./... | grep -vxF "$$(go list $(NO_RACE))")

# The servers of docs/guides/servers.md. Debian's gunicorn is too old, and Debian 12 has no llama.cpp.
SERVER_PACKAGES := python=3.11 django=5 fastapi uvicorn flask=3 gunicorn=25 gguf 'llama.cpp=*=cpu*'
SERVERS := $(BIN)/servers-$(firstword $(shell echo $(SERVER_PACKAGES) | cksum))

.PHONY: test-servers
test-servers: servers-setup ## Run the manual's table of servers with the real ones (needs micromamba or conda, and 1.3 GB)
	PATH="$(SERVERS)/bin:$$PATH" go test -count 1 -vet=off -v -run '^TestServers' ./cmd/kubectl-workpull -args -servers $(SERVERS)

.PHONY: servers-setup
servers-setup: languages-setup
	@if ! command -v php > /dev/null || ! command -v puma > /dev/null || ! command -v rails > /dev/null; then \
	  echo "the tests run PHP, Rails and Puma: installing Debian's"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install php-cli, ruby-railties and puma yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends php-cli ruby-railties puma; \
	fi
	@if [ ! -d $(SERVERS)/node_modules/express ]; then \
	  [ -n "$(CONDA)" ] || { echo "the Python servers and llama.cpp come from conda-forge: install micromamba or conda" >&2; exit 1; }; \
	  rm -rf $(SERVERS); \
	  $(CONDA) create --yes --quiet --prefix $(SERVERS) --override-channels --channel conda-forge $(SERVER_PACKAGES); \
	  npm install --prefix $(SERVERS) --ignore-scripts --no-audit --no-fund express@5; \
	fi

KILLS ?= 500

.PHONY: crash
crash: postgres-setup ## Kill producers of each durable queue and check that no job is lost (KILLS=500)
	KILLS=$(KILLS) go test -count 1 -timeout 60m -v ./queue/internal/crash
	go test -count 1 -timeout 20m -tags failpoints -run '^TestS33Crash$$' ./queue/postgres
	go test -tags e2e -count 1 -timeout 20m ./test/restart

.PHONY: memory
memory: postgres-setup ## Put a producer under heavy loads and check that it stays below 512 MiB (RUN selects loads)
	go test -tags e2e -count 1 -timeout 2h -v -run '$(RUN)' ./test/memory

.PHONY: link
link: ## Run jobs across slow and distant links, as root (RUN selects cases)
	go test -tags e2e -count 1 -timeout 1h -v -run '$(RUN)' ./test/link

.PHONY: conformance
conformance: ## Write evidence/conformance.md from the results of `make test`
	go run ./workpull/internal/conformance

# What verify-conformance would find after the tests, as far as the sources show it.
.PHONY: verify-rules
verify-rules:
	go run ./workpull/internal/conformance -early

.PHONY: verify-conformance
verify-conformance: ## Fail if a rule has no passing test, or evidence/conformance.md is out of date
	go run ./workpull/internal/conformance -check

.PHONY: mutants verify-mutants
mutants: ## Inject faults into the state machines, and fail if no test detects one: a table in build/mutants.md
	@mkdir -p build
	go run ./workpull/internal/mutants > build/mutants.md

verify-mutants: mutants

.PHONY: bench
bench: bench-product bench-workpull bench-queue ## All benchmarks that need no root, one after the other

# BENCH selects rows by a regular expression. bench-product also takes BENCH_FLAGS, such as '-runs 1'.
BENCH ?= .

BULLMQ := $(BIN)/bench-js-$(firstword $(shell cksum bench/peers/package-lock.json))/node_modules

.PHONY: bench-product
bench-product: build postgres-setup languages-setup redis-setup $(BULLMQ) ## Measure jobs from submission over HTTP to done beside other job queues, memory and HTTP handlers: a table, and .bench/product.jsonl
	mkdir -p .bench
	cd bench/peers && $(GO_BUILD) -o $(CURDIR)/build/bench/peers .
	cd examples/node && npm install --offline --no-audit --no-fund
	cd bench && NODE_PATH=$(BULLMQ) go run ./product -dir $(CURDIR)/.bench -run '$(BENCH)' -out $(CURDIR)/.bench/product.jsonl $(BENCH_FLAGS)

.PHONY: bench-headline
bench-headline: ## Measure only the headline rows of bench-product, and plot the ratios in docs/benchmarks.svg
	$(MAKE) bench-product BENCH=headline BENCH_FLAGS='-plot $(CURDIR)/docs/benchmarks.svg $(BENCH_FLAGS)'

$(BULLMQ): | languages-setup
	mkdir -p $(@D) && cp bench/peers/package*.json $(@D) && cd $(@D) && { npm ci --ignore-scripts --no-audit --no-fund || { rm -rf $@; exit 1; }; }

# The package redis-server would start a service. Its program is only a link to one of redis-tools.
.PHONY: redis-setup
redis-setup:
	@if ! command -v redis-server > /dev/null; then \
	  echo "asynq and BullMQ need Redis: installing Debian's, without its service"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install redis-server yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends redis-tools; \
	  ln -sf /usr/bin/redis-check-rdb /usr/local/bin/redis-server; \
	fi

.PHONY: bench-submit
bench-submit: ## Measure the time and the memory of kubectl workpull submit for large files
	go test -run '^$$' -bench Submit -benchtime 1x -count 3 -timeout 30m ./cmd/kubectl-workpull

.PHONY: bench-results
bench-results: ## Measure the rate and the memory of kubectl workpull submit --results
	go test -run '^$$' -bench Results -benchtime 1x -timeout 60m ./cmd/kubectl-workpull

.PHONY: bench-workpull
bench-workpull: ## Measure the pattern: a table, and .bench/workpull.jsonl
	cd bench && go run ./workpull -out $(CURDIR)/.bench/workpull.jsonl

.PHONY: bench-queue
bench-queue: ## Measure the durable queues: a table, and .bench/queue.jsonl
	mkdir -p .bench
	cd bench && go run ./queue -dir $(CURDIR)/.bench -out $(CURDIR)/.bench/queue.jsonl

.PHONY: bench-handler
bench-handler:
	$(MAKE) bench-product BENCH='HTTP handler'

ELASTIC := go test -tags e2e -run '^$$' -bench '$(BENCH)' -timeout 60m -v

# The parts run one after the other, so that none takes processor time from another.
.PHONY: bench-elastic
bench-elastic: $(KWOK) build ## Measure scaling on a real cluster and with kwok (needs root): a table, and .bench/elastic.jsonl
	mkdir -p .bench
	$(ELASTIC) ./controllers/scaling | tee .bench/elastic.txt
	trap '$(MAKE) e2e-down || true' EXIT; $(MAKE) e2e-up; \
	E2E_CLUSTER=$(E2E_CLUSTER) WORKPULL_CLUSTER=e2e $(ELASTIC) -benchtime 1x ./test/e2e | tee -a .bench/elastic.txt
	KUBEBUILDER_ASSETS="$$($(CLUSTER_TOOL) assets)" OPERATOR=$(CURDIR)/build/bin/operator \
	  $(ELASTIC) -benchtime 1x ./test/load | tee -a .bench/elastic.txt
	cd bench && go run ./elastic -out $(CURDIR)/.bench/elastic.jsonl < $(CURDIR)/.bench/elastic.txt

# The same seeds give the same figures, so the plot is part of the docs.
.PHONY: sim-scaling
sim-scaling: ## Simulate elasticity beside HPA+KEDA and an oracle: a table, .bench/scaling.jsonl and evidence/scaling.*
	go run ./controllers/scaling/sim -out .bench/scaling.jsonl -plot evidence/scaling.svg -page evidence/scaling.md

.PHONY: verify-scaling
verify-scaling:
	before="$$(cksum evidence/scaling.*)"; $(MAKE) sim-scaling; \
	[ "$$before" = "$$(cksum evidence/scaling.*)" ] || { echo "evidence/scaling.* was out of date: commit the result of make sim-scaling" >&2; exit 1; }

# Each fuzz target of the root module, as folder:name.
FUZZ_TARGETS = $(shell git grep --untracked --no-line-number -oE '^func Fuzz[A-Za-z0-9_]+' -- '*_test.go' ':!bench' ':!test/cluster' ':!tools' | sed -E 's|/[^/]*:func |:|' | sort)
# A number of inputs. With a duration, Go's fuzzer sometimes reports its own deadline as a failure.
FUZZTIME ?= 20000x

.PHONY: fuzz
fuzz: ## Fuzz each parser of requests, answers, messages and files: make fuzz FUZZTIME=5m
	@[ -n "$(firstword $(FUZZ_TARGETS))" ] || { echo "found no fuzz target: run this in a Git checkout" >&2; exit 1; }
	for target in $(FUZZ_TARGETS); do \
	  go test -vet=off -run '^$$' -fuzz "^$${target#*:}$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 100x "./$${target%%:*}"; \
	done

.PHONY: sim
sim: ## Simulate the pattern and the operator under faults, with fixed seeds
	go test -count 1 ./workpull/internal/sim ./controllers/internal/sim

.PHONY: soak-pools
soak-pools: ## Simulate the operator with new seeds, for DURATION=1h
	go test -count 1 -timeout 0 ./controllers/internal/sim -run TestSeeds -args -first $(or $(FIRST),100000) -duration $(or $(DURATION),10m)

.PHONY: soak
soak: ## Simulate with new seeds, for DURATION=1h or SEEDS=100000
	go test -count 1 -timeout 0 ./workpull/internal/sim -run TestSeeds -v -args -parallel 0 -first $(or $(FIRST),100000) \
	  $(if $(SEEDS),-seeds $(SEEDS),-duration $(or $(DURATION),10m))

# The programs of the tests that Go can build. They need no root.
TEST_TOOLS := $(HELM) $(KUSTOMIZE) assets

.PHONY: tools-setup
tools-setup:
	@echo "Looking for Helm, kustomize, tsc and the API server. Their first build takes several minutes."
	@$(MAKE) -s -k $(TEST_TOOLS) $(JS_TOOLS) || echo "warning: a program could not be built, so its tests cannot run" >&2

.PHONY: test-setup
test-setup: $(TEST_TOOLS) $(PROMTOOL) compiler-setup postgres-setup languages-setup $(JS_TOOLS) browser-setup containerd-setup ## Install the programs that the tests start (needs root on Debian)

.PHONY: compiler-setup
compiler-setup:
	@if ! command -v $(firstword $(RACE_CC)) > /dev/null; then \
	  echo "the race detector needs a C compiler: installing gcc and libc6-dev"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install gcc and libc6-dev yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends gcc libc6-dev; \
	fi

# The tests of the cluster's own code start containerd and ip.
.PHONY: containerd-setup
containerd-setup:
	@{ command -v containerd && command -v ip; } > /dev/null || { $(CLUSTER_TOOL) packages; }

# Tests run PostgreSQL servers and PgBouncers of their own. PgBouncer's package would start and
# enable a service, so only its program and its dependencies are installed.
.PHONY: postgres-setup
postgres-setup:
	@if ! ls /usr/lib/postgresql/*/bin/initdb > /dev/null 2>&1; then \
	  echo "the tests run PostgreSQL servers of their own: installing Debian's, without starting its service"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install postgresql-15 or later yourself" >&2; exit 1; }; \
	  export DEBIAN_FRONTEND=noninteractive; \
	  apt-get update -q && apt-get install -y -q --no-install-recommends postgresql-common; \
	  sed -i -E 's/^#?(create_main_cluster) .*/\1 = false/' /etc/postgresql-common/createcluster.conf; \
	  apt-get install -y -q --no-install-recommends postgresql; \
	fi
	@if ! PATH="$$PATH:/usr/local/sbin:/usr/sbin" command -v pgbouncer > /dev/null; then \
	  echo "the tests run PgBouncers of their own: installing Debian's, without its service"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install pgbouncer yourself" >&2; exit 1; }; \
	  scratch="$$(mktemp -d)"; trap 'rm -rf "$$scratch"' EXIT; cd "$$scratch"; \
	  apt-get update -q; apt-get download -q pgbouncer; \
	  DEBIAN_FRONTEND=noninteractive apt-get satisfy -y -q --no-install-recommends "$$(dpkg-deb -f ./*.deb Depends)"; \
	  dpkg-deb -x ./*.deb .; install -D usr/sbin/pgbouncer /usr/local/sbin/pgbouncer; \
	fi

# Tests run the examples and install the clients in Python and JavaScript. The image e2e-python is made of Debian's Python.
.PHONY: languages-setup
languages-setup:
	@missing=; \
	[ -x /usr/bin/python3 ] || missing+=" python3"; \
	for module in pip setuptools wheel aiohttp; do /usr/bin/python3 -c "import $$module" 2> /dev/null || missing+=" python3-$$module"; done; \
	command -v node > /dev/null || missing+=" nodejs"; \
	command -v npm > /dev/null || missing+=" npm"; \
	command -v curl > /dev/null || missing+=" curl"; \
	if [ -n "$$missing" ]; then \
	  echo "the tests run Python, JavaScript and curl: installing Debian's$$missing"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install$$missing yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends $$missing; \
	fi

# The end-to-end test of the language guides builds their images, and installs the Python package without an index.
.PHONY: guides-setup
guides-setup:
	@if ! command -v buildah > /dev/null || ! /usr/bin/python3 -c 'import ensurepip' 2> /dev/null || ! ls /usr/share/python-wheels/wheel-* > /dev/null 2>&1; then \
	  echo "the tests follow the language guides: installing Debian's buildah, python3-venv and python3-wheel-whl"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install buildah, python3-venv and python3-wheel-whl yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends buildah python3-venv python3-wheel-whl; \
	fi

.PHONY: browser-setup
browser-setup:
	@if ! command -v chromedriver > /dev/null; then \
	  echo "the tests open the page in a browser: installing Debian's chromium and chromium-driver"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install chromium and chromium-driver yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends chromium chromium-driver; \
	fi

.PHONY: screenshots
screenshots: browser-setup ## Take pictures of the page, light and dark, into build/screenshots
	mkdir -p build/screenshots
	go test -count 1 ./cmd/kubectl-workpull -run TestScreenshots -screenshots $(CURDIR)/build/screenshots

# The tests' cluster, beside the demo's. `make e2e-run RUN=TestScale` repeats one
# test on the cluster of `make e2e-up`.
E2E_CLUSTER := $(CURDIR)/build/bin/cluster
RUN ?= .

# The release that the tests install. Each further platform would compile everything again.
E2E_RELEASE := $(CURDIR)/build/e2e-release/v0.0.0-e2e
export E2E_RELEASE

# What the gate runs: installations from the checkout and from a release, jobs, the death and the removal of workers,
# the plug-in, NetworkPolicies and authentication.
SMOKE := TestInstallByChart TestInvalidManifestsAreRefused TestJobsAreDoneOnce TestRejectedJobIsTriedAgain \
  TestKilledWorkerLosesNothing TestDeletedWorkerFinishesItsJob TestPoolRisesFromZeroAndReturns \
  TestNewTemplateStopsNoLongJob TestDrainWaitsForALongJob TestRelease TestImageWithoutRegistryIsFound \
  TestDeletedHandlerFinishesItsJob TestCrashedHandlerGetsItsJobAgain TestExitCodesDecideAndOrphansAreReaped \
  TestDeadJobsAreRedrivenByReason TestNetworkPoliciesKeepStrangersOut TestOnlyCallersUseTheIntake
empty :=
space := $(empty) $(empty)

.PHONY: e2e
e2e: ## End-to-end tests on a real cluster of our own (needs root)
	trap '$(MAKE) e2e-down || true' EXIT; $(MAKE) e2e-up; $(MAKE) e2e-run

.PHONY: e2e-smoke
e2e-smoke: testrun ## The end-to-end tests that a change has to pass (needs root)
	for name in $(SMOKE); do \
	  grep -q "^func $$name(" test/e2e/*_test.go || { echo "test/e2e has no $$name" >&2; exit 1; }; \
	done; \
	trap '$(MAKE) e2e-down || true' EXIT; $(MAKE) e2e-up; \
	E2E_CLUSTER=$(E2E_CLUSTER) WORKPULL_CLUSTER=e2e $(TESTRUN) -record $(RESULTS)/e2e.jsonl -again 1 \
	  ./test/e2e -- -tags e2e -count=1 -vet=off -parallel 4 -timeout 20m -run '^($(subst $(space),|,$(strip $(SMOKE))))$$'

.PHONY: e2e-up
e2e-up: $(HELM) $(KUSTOMIZE) postgres-setup languages-setup e2e-images
	$(MAKE) release VERSION=$(notdir $(E2E_RELEASE)) RELEASE_DIR=$(dir $(E2E_RELEASE)) \
	  IMAGE_PREFIX=localhost/release PLATFORMS=linux/$$(go env GOHOSTARCH)
	@mkdir -p build/bin
	cd test/cluster && go build -o $(E2E_CLUSTER) ./cmd/cluster
	$(E2E_CLUSTER) --name e2e up --nodes 3
	$(E2E_CLUSTER) --name e2e load-image build/images/{operator,workpull,e2e-worker,e2e-root,e2e-python,e2e-shell}.tar

# The examples' images are those of the release.
.PHONY: e2e-images
e2e-images: e2e-python-image e2e-shell-image
	$(MAKE) images IMAGES='$(filter-out example-%,$(IMAGES)) e2e-worker:./test/e2e/worker'
	cd tools && go run ./mkimage --ref "workpull/e2e-no-registry:$(IMAGE_TAG)" \
	  --out "$(CURDIR)/build/images/e2e-no-registry.tar" "$(CURDIR)/build/images/bin/workpull"
	cd tools && go run ./mkimage --ref "$(IMAGE_PREFIX)/e2e-root:$(IMAGE_TAG)" --user 0 \
	  --out "$(CURDIR)/build/images/e2e-root.tar" "$(CURDIR)/build/images/bin/e2e-worker"

.PHONY: e2e-python-image
e2e-python-image: languages-setup
	@mkdir -p build/images
	rm -rf build/images/python
	test/e2e/python-tree.sh build/images/python
	cd tools && go run ./mkimage --ref "$(IMAGE_PREFIX)/e2e-python:$(IMAGE_TAG)" --tree "$(CURDIR)/build/images/python" \
	  --out "$(CURDIR)/build/images/e2e-python.tar" --entrypoint /usr/bin/python3,/app/worker.py

.PHONY: e2e-shell-image
e2e-shell-image:
	@mkdir -p build/images
	rm -rf build/images/shell
	test/e2e/shell-tree.sh build/images/shell
	cd tools && go run ./mkimage --ref "$(IMAGE_PREFIX)/e2e-shell:$(IMAGE_TAG)" --tree "$(CURDIR)/build/images/shell" \
	  --out "$(CURDIR)/build/images/e2e-shell.tar" --entrypoint /bin/sh

.PHONY: e2e-run
e2e-run: $(HELM) $(KUSTOMIZE) $(PROMETHEUS) guides-setup
	E2E_CLUSTER=$(E2E_CLUSTER) WORKPULL_CLUSTER=e2e go test -tags e2e -count 1 -timeout 90m -v -run '$(RUN)' ./test/e2e

.PHONY: e2e-down
e2e-down:
	$(CLUSTER_TOOL) --name e2e down

.PHONY: chaos
chaos: ## Faults under load on a real cluster, for DURATION=20m, with a new or given SEED. SETUP=production runs the manual's example (needs root)
	trap '$(MAKE) e2e-down || true' EXIT; $(MAKE) e2e-up; $(MAKE) chaos-run

.PHONY: chaos-production
chaos-production:
	$(MAKE) chaos SETUP=production DURATION=1s

# The same on the cluster of `make e2e-up`.
.PHONY: chaos-run
chaos-run: $(HELM) $(KUSTOMIZE)
	E2E_CLUSTER=$(E2E_CLUSTER) WORKPULL_CLUSTER=e2e go test -tags e2e -count 1 -timeout 0 -v -run '^TestChaos$$' ./test/e2e \
	  -args -chaos $(or $(DURATION),20m) -seed $(or $(SEED),0) -setup $(or $(SETUP),embedded) -faults '$(FAULTS)'

##@ Images and cluster

# name of the image : package
IMAGES := \
  operator:./cmd/operator \
  workpull:./cmd/workpull \
  example-hello:./examples/hello \
  example-thumbnailer:./examples/thumbnailer

.PHONY: images
images: ## Build the images as archives into build/images (no daemon needed)
	@mkdir -p build/images/bin
	for image in $(IMAGES); do \
	  name="$${image%%:*}"; \
	  GOOS=linux $(GO_BUILD) -o "build/images/bin/$$name" "$${image#*:}"; \
	  (cd tools && go run ./mkimage --ref "$(IMAGE_PREFIX)/$$name:$(IMAGE_TAG)" \
	    --public-cas --out "$(CURDIR)/build/images/$$name.tar" --entrypoint "/$$name" "$(CURDIR)/build/images/bin/$$name"); \
	done

# The images of the first cluster and of the example application.
LOCAL_IMAGES = $(filter-out example-thumbnailer:%,$(IMAGES))

.PHONY: local-install
local-install: release-tool ## Install Workpull on kind, k3d or minikube, without a registry. LOAD='localhost/mailer:1' adds your images
	@$(RELEASE_TOOL) local-install --load $(call quoted,$(LOAD)) $(LOCAL_IMAGES)

.PHONY: cluster-build
cluster-build: ## Build Kubernetes, etcd, CoreDNS and kube-router into the cache (long when cold)
	$(CLUSTER_TOOL) build

.PHONY: cluster-up
cluster-up: ## Bring a cluster of two nodes up (needs root)
	$(CLUSTER_TOOL) up

.PHONY: cluster-down
cluster-down: ## Bring the cluster down
	$(CLUSTER_TOOL) down

##@ Release

# RELEASING.md describes the variables. A release is written to $(RELEASE_DIR)/$(VERSION).
RELEASE_DIR ?= build/release
RELEASE_TOOL := $(CURDIR)/build/bin/release

# $(call quoted,text): the text as one word of the shell.
quoted = '$(subst ','\'',$(1))'

# This file's default IMAGE_PREFIX is for development. A release takes only the caller's.
RELEASE_FLAGS = --version $(call quoted,$(VERSION)) --dir $(call quoted,$(RELEASE_DIR)) \
  --image-prefix $(call quoted,$(if $(filter file,$(origin IMAGE_PREFIX)),,$(IMAGE_PREFIX)))
RELEASE_BUILD = $(RELEASE_TOOL) build $(RELEASE_FLAGS) --platforms $(call quoted,$(PLATFORMS)) \
  --download-url $(call quoted,$(DOWNLOAD_URL)) --kustomize $(KUSTOMIZE) $(IMAGES)

.PHONY: release-tool
release-tool:
	@cd tools && CGO_ENABLED=0 go build -buildvcs=false -trimpath -o $(RELEASE_TOOL) ./release

# The variables are checked first, because the first build of kustomize takes a while.
.PHONY: release
release: release-tool ## Write charts, install.yaml, images, the plug-in and the clients into build/release: make release VERSION=v0.3.0
	@$(RELEASE_BUILD) --check
	@test -x $(KUSTOMIZE) || $(MAKE) $(KUSTOMIZE)
	@$(RELEASE_BUILD)

.PHONY: release-push
release-push: release-tool $(filter release,$(MAKECMDGOALS)) ## Push the images of a release to the registry of its IMAGE_PREFIX: make release-push VERSION=v0.3.0
	@$(RELEASE_TOOL) push $(RELEASE_FLAGS)

# The charts have a folder of their own, because a chart and an image are both named workpull.
.PHONY: release-push-charts
release-push-charts: $(HELM) $(filter release,$(MAKECMDGOALS)) ## Push the charts of a release to oci://IMAGE_PREFIX/charts
	@$(if $(filter file,$(origin IMAGE_PREFIX)),echo "IMAGE_PREFIX is not set: want the registry's host and a path" >&2; exit 1)
	@[ -f $(call quoted,$(RELEASE_DIR)/$(VERSION)/checksums.txt) ] || \
	  { echo "VERSION must name a release that make release has written to RELEASE_DIR, such as VERSION=v0.3.0" >&2; exit 1; }
	for chart in workpull-crds workpull; do \
	  $(HELM) push $(HELM_PUSH_FLAGS) $(call quoted,$(RELEASE_DIR)/$(VERSION)/)"$$chart"$(call quoted,-$(VERSION:v%=%).tgz) $(call quoted,oci://$(IMAGE_PREFIX)/charts); \
	done

##@ Demo

# The local demo is built like a user's own `go run` and `go install`, and the others like the
# images. In both cases later builds find most of their packages in Go's cache.
ifneq ($(filter own existing,$(CLUSTER)),)
demo demo-down: export GOFLAGS := -buildvcs=false -trimpath -tags=grpcnotrace $(FAST)
demo demo-down: export CGO_ENABLED := 0
else
# Where there is a C compiler, Pebble would compile zstd's C sources.
DEMO_TAGS := -tags=pebblegozstd
endif

.PHONY: demo
demo: ## Watch a pool scale, without Kubernetes (CLUSTER=own: on a new cluster; CLUSTER=existing: on yours)
	@echo "Building the demo. The first build takes a few minutes."
	@go run $(DEMO_TAGS) ./test/demo up

.PHONY: demo-down
demo-down: ## With CLUSTER=own: remove the cluster; with CLUSTER=existing: remove the demo's objects
	@go run $(DEMO_TAGS) ./test/demo down

##@ Tools

# $(call tool,folder,package,binary,flags for the linker)
tool = mkdir -p $(dir $(3)) && cd tools/$(1) && CGO_ENABLED=0 go build -trimpath -ldflags "-s -w $(4)" -o $(3) $(2)

# $(call packaged,packages,folder,programs): copies programs of conda-forge into a folder. Fails without CONDA.
packaged = [ -n "$(CONDA)" ] && tools/conda-programs.sh "$(CONDA)" "$(1)" $(2) $(3)

.PHONY: tools
tools: $(HELM) $(KUSTOMIZE) $(GOLANGCI_LINT) $(KWOK) $(CONTROLLER_GEN) ## Put the tools into the cache

.PHONY: helm kustomize golangci-lint kwok controller-gen
helm: $(HELM)
kustomize: $(KUSTOMIZE)
golangci-lint: $(GOLANGCI_LINT)
kwok: $(KWOK)
controller-gen: $(CONTROLLER_GEN)
helm kustomize golangci-lint kwok controller-gen:
	@echo $^

.PHONY: assets
assets: $(addprefix $(KUBEBUILDER_ASSETS)/,etcd kube-apiserver kubectl)

ifneq ($(KUBEBUILDER_ASSETS),$(CACHED_ASSETS))
$(KUBEBUILDER_ASSETS)/%:
	@echo "KUBEBUILDER_ASSETS has no $*: want a folder with etcd, kube-apiserver and kubectl, or leave it unset" >&2; exit 1
endif
$(CACHED_ASSETS)/%:
	[ -x $@ ] || { $(call packaged,etcd kubernetes-server=1.34 kubernetes-client=1.34,$(@D),etcd kube-apiserver kubectl); } || \
	  { built="$$($(CLUSTER_TOOL) assets)" && mkdir -p $(@D) && ln -sf "$$built"/* $(@D); }
$(CACHED_HELM):
	$(call packaged,kubernetes-helm=4,$(@D),helm) || \
	  { $(call tool,helm,helm.sh/helm/v4/cmd/helm,$@,-X helm.sh/helm/v4/internal/version.version=$(HELM_VERSION)); }
$(CACHED_KUSTOMIZE):
	$(call packaged,kustomize=5,$(@D),kustomize) || { $(call tool,kustomize,sigs.k8s.io/kustomize/kustomize/v5,$@); }
$(GOLANGCI_LINT):
	$(call tool,golangci-lint,github.com/golangci/golangci-lint/v2/cmd/golangci-lint,$@,-X main.version=$(GOLANGCI_LINT_VERSION:v%=%))
$(KWOK):
	$(call tool,kwok,sigs.k8s.io/kwok/cmd/kwok,$@)
$(CONTROLLER_GEN):
	$(call tool,.,sigs.k8s.io/controller-tools/cmd/controller-gen,$@)
$(JS_TOOLS):
	@command -v npm > /dev/null || { echo "the page's script and the TypeScript client need ESLint and tsc: install Node.js and npm" >&2; exit 1; }
	mkdir -p $(@D) && cp tools/js/package*.json $(@D) && cd $(@D) && { npm ci --ignore-scripts --no-audit --no-fund || { rm -rf $@; exit 1; }; }

# The package is unpacked and not installed, which would start a service. Since Debian 13,
# promtool has a package of its own.
$(BIN)/prometheus/%:
	@command -v apt-get > /dev/null || { echo "the tests need $*: install Prometheus and put it in PATH" >&2; exit 1; }
	mkdir -p $(@D); scratch="$$(mktemp -d)"; trap 'rm -rf "$$scratch"' EXIT; cd "$$scratch"; \
	download() { apt-get download -q $* 2> /dev/null || apt-get download -q prometheus; }; \
	download || { apt-get update -q && download; }; \
	dpkg-deb -x ./*.deb . && install usr/bin/$* $@
