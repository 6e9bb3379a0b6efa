# A Kubernetes cluster on this machine (test/cluster/README.md), and the tests that run on it.

##@ Cluster and end-to-end tests

.PHONY: cluster-build
cluster-build: ## Build Kubernetes, etcd, CoreDNS and kube-router into the cache (long when cold)
	$(CLUSTER_TOOL) build

.PHONY: cluster-up
cluster-up: ## Bring a cluster of two nodes up (needs root)
	$(CLUSTER_TOOL) up

.PHONY: cluster-down
cluster-down: ## Bring the cluster down
	$(CLUSTER_TOOL) down

.PHONY: demo-down
demo-down: ## Remove what make demo has left: its cluster with CLUSTER=own, its objects with CLUSTER=existing
	@go run $(DEMO_TAGS) ./test/demo down

# The program that starts and stops clusters. The tests name their cluster e2e, so it can run beside the demo's.
# They find it in E2E_CLUSTER. A variable of that name here would replace that path with a quoted one when a test runs make.
CLUSTER_PROGRAM := $(ROOT)/build/bin/cluster
# RUN selects tests by a regular expression, here and in the targets memory and link.
RUN ?= .

# The release that the tests install. It is built for one platform, because each platform compiles everything again.
E2E_VERSION := v0.0.0-e2e
export E2E_RELEASE := $(CURDIR)/build/e2e-release/$(E2E_VERSION)

# The tests of e2e-smoke: installations from the checkout and from a release, jobs, the death and the removal of workers,
# the plug-in, the plain manifest, NetworkPolicies, authentication and sources.
SMOKE := TestHandlerAsksAnActorInAnotherPod TestInstallByChart TestInvalidManifestsAreRefused TestJobsAreDoneOnce TestSourceFeedsAClosedProducer \
  TestKilledWorkerLosesNothing TestDeletedWorkerFinishesItsJob TestPoolRisesFromZeroAndReturns \
  TestNewTemplateStopsNoLongJob TestDrainWaitsForALongJob TestRelease TestImageWithoutRegistryIsFound \
  TestDeletedHandlerFinishesItsJob TestCrashedHandlerGetsItsJobAgain TestExitCodesDecideAndOrphansAreReaped \
  TestDeadJobsAreRedrivenByReason TestNetworkPoliciesKeepStrangersOut TestOnlyCallersUseTheIntake \
  TestPlainManifestServesOnlyItsNamespace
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
	E2E_CLUSTER=$(CLUSTER_PROGRAM) WORKPULL_CLUSTER=e2e $(TESTRUN) -record $(RESULTS)/e2e.jsonl -again 1 \
	  ./test/e2e -- -tags e2e -count=1 -vet=off -parallel 4 -timeout 20m -run '^($(subst $(space),|,$(strip $(SMOKE))))$$'

.PHONY: e2e-up
e2e-up: $(HELM) $(KUSTOMIZE) postgres-setup languages-setup e2e-images ## Start the cluster of the end-to-end tests, and load their images (needs root)
	$(MAKE) release VERSION=$(E2E_VERSION) RELEASE_DIR=build/e2e-release \
	  IMAGE_PREFIX=localhost/release PLATFORMS=linux/$$(go env GOHOSTARCH)
	@mkdir -p build/bin
	cd test/cluster && go build -o $(CLUSTER_PROGRAM) ./cmd/cluster
	$(CLUSTER_PROGRAM) --name e2e up --nodes 3
	$(CLUSTER_PROGRAM) --name e2e load-image build/images/{operator,workpull,relay,e2e-worker,e2e-root,e2e-python,e2e-shell}.tar

# The examples' images are left out, because the tests take them from the release.
.PHONY: e2e-images
e2e-images: e2e-python-image e2e-shell-image
	$(MAKE) images IMAGES='$(filter-out example-%,$(IMAGES)) e2e-worker:./test/e2e/worker'
	cd tools && go run ./mkimage --ref "workpull/e2e-no-registry:$(IMAGE_TAG)" \
	  --out $(ROOT)/build/images/e2e-no-registry.tar $(ROOT)/build/images/bin/workpull
	cd tools && go run ./mkimage --ref "$(IMAGE_PREFIX)/e2e-root:$(IMAGE_TAG)" --user 0 \
	  --out $(ROOT)/build/images/e2e-root.tar $(ROOT)/build/images/bin/e2e-worker

.PHONY: e2e-python-image
e2e-python-image: languages-setup
	@mkdir -p build/images
	rm -rf build/images/python
	test/e2e/python-tree.sh build/images/python
	cd tools && go run ./mkimage --ref "$(IMAGE_PREFIX)/e2e-python:$(IMAGE_TAG)" --tree $(ROOT)/build/images/python \
	  --out $(ROOT)/build/images/e2e-python.tar --entrypoint /usr/bin/python3,/app/worker.py

# The oldest Celery that works, for the version of Debian's Python. Its test builds and loads the image.
E2E_CELERY := $(BIN)/celery-5.4

.PHONY: e2e-celery-image
e2e-celery-image: languages-setup
	@[ -n "$(CONDA)" ] || { echo "Celery comes from conda-forge: install micromamba or conda" >&2; exit 1; }
	[ -e $(E2E_CELERY)/bin/celery ] || $(CONDA) create --yes --quiet --prefix $(E2E_CELERY) --override-channels --channel conda-forge python=3.11 celery=5.4
	@mkdir -p build/images
	rm -rf build/images/celery
	test/e2e/celery-tree.sh build/images/celery $(E2E_CELERY)
	cd tools && go run ./mkimage --ref "$(IMAGE_PREFIX)/e2e-celery:$(IMAGE_TAG)" --tree $(ROOT)/build/images/celery \
	  --out $(ROOT)/build/images/e2e-celery.tar --entrypoint /usr/bin/python3

.PHONY: e2e-shell-image
e2e-shell-image:
	@mkdir -p build/images
	rm -rf build/images/shell
	test/e2e/shell-tree.sh build/images/shell
	cd tools && go run ./mkimage --ref "$(IMAGE_PREFIX)/e2e-shell:$(IMAGE_TAG)" --tree $(ROOT)/build/images/shell \
	  --out $(ROOT)/build/images/e2e-shell.tar --entrypoint /bin/sh

.PHONY: e2e-run
e2e-run: $(HELM) $(KUSTOMIZE) $(PROMETHEUS) assets guides-setup brokers-setup ## Run end-to-end tests on the cluster of e2e-up: make e2e-run RUN=TestScale
	E2E_CLUSTER=$(CLUSTER_PROGRAM) WORKPULL_CLUSTER=e2e go test -tags e2e -count 1 -timeout 3h -v -run '$(RUN)' ./test/e2e

.PHONY: e2e-down
e2e-down: ## Remove the cluster of e2e-up
	$(CLUSTER_TOOL) --name e2e down

.PHONY: chaos
chaos: ## Faults under load on a real cluster, for DURATION=20m, with a new or given SEED. SETUP=production runs the manual's example (needs root)
	trap '$(MAKE) e2e-down || true' EXIT; $(MAKE) e2e-up; $(MAKE) chaos-run

.PHONY: chaos-production
chaos-production:
	$(MAKE) chaos SETUP=production DURATION=1s

.PHONY: chaos-run
chaos-run: $(HELM) $(KUSTOMIZE) ## Run the faults of make chaos on the cluster of e2e-up
	E2E_CLUSTER=$(CLUSTER_PROGRAM) WORKPULL_CLUSTER=e2e go test -tags e2e -count 1 -timeout 0 -v -run '^TestChaos$$' ./test/e2e \
	  -args -chaos $(or $(DURATION),20m) -seed $(or $(SEED),0) -setup $(or $(SETUP),plain) -faults '$(FAULTS)'
