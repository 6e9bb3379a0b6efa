# The benchmarks. bench/README.md describes them.

##@ Benchmarks

.PHONY: bench
bench: bench-product bench-languages bench-workpull bench-queue ## All benchmarks that need no root, one after the other

# BENCH selects rows by a regular expression. bench-product and bench-languages also take BENCH_FLAGS, such as '-runs 1'.
BENCH ?= .

BULLMQ := $(BIN)/bench-js-$(firstword $(shell cksum bench/peers/package-lock.json))/node_modules

.PHONY: bench-product
bench-product: build postgres-setup languages-setup redis-setup $(BULLMQ) ## Measure jobs from submission over HTTP to done beside other job queues, memory and HTTP handlers: a table, and .bench/product.jsonl
	mkdir -p .bench
	cd bench/peers && $(GO_BUILD) -o $(ROOT)/build/bench/peers .
	cd examples/node && npm install --offline --no-audit --no-fund
	cd bench && NODE_PATH=$(BULLMQ) go run ./product -dir $(ROOT)/.bench -run '$(BENCH)' -out $(ROOT)/.bench/product.jsonl $(BENCH_FLAGS)

.PHONY: bench-headline
bench-headline: ## Measure only the headline rows of bench-product, and plot the ratios in docs/benchmarks.svg
	$(MAKE) bench-product BENCH=headline BENCH_FLAGS='-plot ../docs/benchmarks.svg $(BENCH_FLAGS)'

# arq needs a redis-py before 6. hiredis is its fast parser.
PEER_PACKAGES := python=3.13 aiohttp=3.14.3 celery=5.6.3 kombu=5.6.2 rq=2.4.1 huey=2.6.0 arq=0.26.1 redis-py=5.3.0 hiredis=3.3.1 \
  django=6.0.3 django-tasks=0.11.0 psycopg=3.2.3
PEERS := $(BIN)/bench-python-$(firstword $(shell echo $(PEER_PACKAGES) | cksum))

.PHONY: peers-setup
peers-setup: postgres-setup redis-setup $(BULLMQ) $(PEERS)/complete ## Install Celery, RQ, Huey, arq, django-tasks and BullMQ for bench-languages (needs micromamba or conda)

.PHONY: bench-languages
bench-languages: build peers-setup ## Measure the Python and TypeScript packages beside other job queues: tables in Markdown, and .bench/languages.jsonl
	mkdir -p .bench
	cd bench && NODE_PATH=$(BULLMQ) go run ./languages -python $(PEERS)/bin/python -dir $(ROOT)/.bench -run $(call quoted,$(value BENCH)) \
	  -out $(ROOT)/.bench/languages.jsonl $(BENCH_FLAGS)

$(PEERS)/complete:
	@[ -n "$(CONDA)" ] || { echo "Celery and the other peers in Python come from conda-forge: install micromamba or conda" >&2; exit 1; }
	@rm -rf $(@D)
	$(CONDA) create --yes --quiet --prefix $(@D) --override-channels --channel conda-forge $(PEER_PACKAGES)
	@touch $@

$(BULLMQ): | languages-setup
	mkdir -p $(@D) && cp bench/peers/package*.json $(@D) && cd $(@D) && { npm ci --ignore-scripts --no-audit --no-fund || { rm -rf $@; exit 1; }; }

.PHONY: bench-submit
bench-submit: ## Measure the time and the memory of kubectl workpull submit for large files
	go test -run '^$$' -bench Submit -benchtime 1x -count 3 -timeout 30m ./cmd/kubectl-workpull

.PHONY: bench-results
bench-results: ## Measure the rate and the memory of kubectl workpull submit --results
	go test -run '^$$' -bench Results -benchtime 1x -timeout 60m ./cmd/kubectl-workpull

.PHONY: bench-workpull
bench-workpull: ## Measure the work-pulling library: a table, and .bench/workpull.jsonl
	cd bench && go run ./workpull -out $(ROOT)/.bench/workpull.jsonl

.PHONY: bench-queue
bench-queue: ## Measure the durable queues: a table, and .bench/queue.jsonl
	mkdir -p .bench
	cd bench && go run ./queue -dir $(ROOT)/.bench -out $(ROOT)/.bench/queue.jsonl

.PHONY: bench-handler
bench-handler:
	$(MAKE) bench-product BENCH='HTTP handler'

ELASTIC = go test -tags e2e -run '^$$' -bench '$(BENCH)' -timeout 60m -v

# The parts run one after the other, so that none takes processor time from another.
.PHONY: bench-elastic
bench-elastic: $(KWOK) build ## Measure scaling on a real cluster and with kwok (needs root): a table, and .bench/elastic.jsonl
	mkdir -p .bench
	$(ELASTIC) ./controllers/scaling | tee .bench/elastic.txt
	trap '$(MAKE) e2e-down || true' EXIT; $(MAKE) e2e-up; \
	E2E_CLUSTER=$(CLUSTER_PROGRAM) WORKPULL_CLUSTER=e2e $(ELASTIC) -benchtime 1x ./test/e2e | tee -a .bench/elastic.txt
	KUBEBUILDER_ASSETS="$$($(CLUSTER_TOOL) assets)" OPERATOR=$(ROOT)/build/bin/operator \
	  $(ELASTIC) -benchtime 1x ./test/load | tee -a .bench/elastic.txt
	cd bench && go run ./elastic -out $(ROOT)/.bench/elastic.jsonl < $(ROOT)/.bench/elastic.txt

.PHONY: bench-idle
bench-idle: BENCH = IdleProducers
bench-idle: ## Measure what idle Producers cost the API server, the database and the nodes (needs root)
	trap '$(MAKE) e2e-down || true' EXIT; $(MAKE) e2e-up; \
	E2E_CLUSTER=$(CLUSTER_PROGRAM) WORKPULL_CLUSTER=e2e $(ELASTIC) -benchtime 1x ./test/e2e -args -idle $(or $(PRODUCERS),15)

.PHONY: bench-replay
bench-replay: ## Play TRACE, by default 30 minutes of public traffic, to real pools whose workers load for START (needs root)
	trap '$(MAKE) e2e-down || true' EXIT; $(MAKE) e2e-up; \
	E2E_CLUSTER=$(CLUSTER_PROGRAM) WORKPULL_CLUSTER=e2e go test -tags e2e -run '^$$' -bench Replay -benchtime 1x -timeout 0 -v ./test/e2e \
	  -args -replay $(call quoted,$(or $(if $(wildcard $(TRACE)),$(abspath $(TRACE))),$(TRACE),llm-code)) -replay-start $(or $(START),2m)
