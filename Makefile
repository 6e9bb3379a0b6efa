# This file has the targets that most people need, and `make` lists them. The folder make/ has
# the other targets and the variables, in one file for each subject. `make help-all` lists those targets too.
# Everything that is built or downloaded goes to build/ and to the cache folder (make/settings.mk).

# macOS has make 3.81, which ignores .SHELLFLAGS.
SHELL := /bin/bash -euo pipefail
.DEFAULT_GOAL := help
.DELETE_ON_ERROR:
MAKEFLAGS += --no-print-directory

# These two come first, because the other files use their variables.
include make/settings.mk make/tools.mk
include make/code.mk make/test.mk make/slow-tests.mk make/cluster.mk make/bench.mk make/release.mk make/setup.mk

##@ Try Workpull

# The demo without Kubernetes is built with the flags of a user's own `go run` and `go install`. The demo on a
# cluster is built with the flags of the images. So the builds that follow find most packages in Go's cache.
ifneq ($(filter own existing,$(CLUSTER)),)
demo demo-down: export GOFLAGS := -buildvcs=false -trimpath -tags=grpcnotrace $(FAST)
demo demo-down: export CGO_ENABLED := 0
else
# Without this tag, Pebble compiles zstd's C sources if there is a C compiler.
DEMO_TAGS := -tags=pebblegozstd
endif

.PHONY: demo
demo: ## Watch a pool scale, without Kubernetes (CLUSTER=own: on a new cluster; CLUSTER=existing: on yours)
	@echo "Building the demo. The first build takes a few minutes."
	@go run $(DEMO_TAGS) ./test/demo up

.PHONY: local-install
local-install: release-tool ## Install Workpull on kind, k3d or minikube, without a registry. LOAD='localhost/mailer:1' adds your images
	@$(RELEASE_TOOL) local-install --load $(call quoted,$(LOAD)) $(LOCAL_IMAGES)

##@ Change it

.PHONY: build
build: ## Build the binaries into build/bin
	@mkdir -p build/bin
	for cmd in cmd/*/; do $(GO_BUILD) -o build/bin/ "./$$cmd"; done
	cd relay && $(GO_BUILD) -o ../build/bin/ ./cmd/workpull-relay

.PHONY: generate
generate: $(CONTROLLER_GEN) generate-js ## Update the generated files: Go code, CRDs, RBAC, the reference pages and the client's JavaScript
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

.PHONY: vet
vet: ## Compile everything, tests too, and run go vet; check the types for macOS, and the plug-in's for Windows
	for m in $(MODULES); do (cd "$$m" && go vet -tags e2e,cluster ./...); done
	go vet -tags failpoints ./queue/...
	cd tools && GOGC=$(if $(FAST),400,100) go run ./crosscheck -root .. -tests darwin/arm64 ./...
	cd tools && GOGC=$(if $(FAST),400,100) go run ./crosscheck -root .. windows/amd64 ./cmd/kubectl-workpull

.PHONY: lint
lint: lint-words lint-go lint-js lint-python lint-dependencies lint-charts lint-workflows ## Lint the wording, Go, JavaScript, Python, the imports, the charts and the workflows

.PHONY: verify
verify: verify-format verify-version verify-rules verify-generated verify-api verify-aligned verify-tidy ## Check formatting, versions, generated files, the released API and go.mod files

.PHONY: quick
quick: testrun ## Test the packages with uncommitted changes. BASE=main adds those since a commit, PKG=./job names others, and RUN selects tests
	@folders="$(or $(PKG),$$(tools/changed-packages.sh $(call quoted,$(or $(BASE),HEAD))))"; status=0; \
	[ -n "$$folders" ] || echo "No package with tests has changed. Set BASE to an earlier commit, or PKG to a folder."; \
	for folder in $$folders; do \
	  (cd "$$folder" && $(RUN_TESTS) -record $(ROOT)/build/quick.jsonl . -- $(TEST_FLAGS) -count=1 -run $(call quoted,$(RUN))) || status=1; \
	done; exit $$status

.PHONY: test
test: tools-setup ## Run most tests that need no cluster, and skip those whose programs are missing. test-all runs the rest too
	rm -rf $(RESULTS)
	go list -export -deps -test ./... > /dev/null # so that no compiler runs beside the tests
	$(MAKE) -o tools-setup -j3 test-uncached test-real test-exact
	@$(MAKE) -s -o testrun test-summary

.PHONY: check-all
check-all: ## Run the slow checks, which take hours, and print a table. ONLY=race,soaks selects parts
	@cd tools && go build -o $(ROOT)/build/bin/checkall ./checkall
	@WORKPULL_REQUIRE_PROGRAMS=1 build/bin/checkall -make $(call quoted,$(MAKE_COMMAND)) -only $(call quoted,$(ONLY))

##@ Publish it

# The theme would print a notice about MkDocs 2, which does not concern the pinned version.
.PHONY: docs
docs: $(MKDOCS) $(JS_TOOLS) ## Build the manual as a searchable site into build/docs, and fail on a broken link
	MERMAID=$(JS_TOOLS)/@mermaid-js/tiny/dist/mermaid.tiny.js NO_MKDOCS_2_WARNING=1 $(MKDOCS) build --config-file tools/mkdocs/mkdocs.yml
	@echo "To read and search it, run: python3 -m http.server --bind 127.0.0.1 --directory build/docs"

# The variables are checked first, because the first build of kustomize takes a while.
.PHONY: release
release: release-tool ## Write charts, install.yaml, images, the plug-in and the clients into build/release: make release VERSION=v0.7.0
	@$(RELEASE_BUILD) --check
	@test -x $(KUSTOMIZE) || $(MAKE) $(KUSTOMIZE)
	@$(RELEASE_BUILD)

# Lists the targets of make files. A line "target: ## text" describes a target, and "##@ text" is a heading.
LIST_TARGETS = awk 'BEGIN { FS = ":.*\#\# " } \
  /^\#\#@ / { printf "\n%s\n", substr($$0, 5) } \
  /^[a-zA-Z0-9_-]+:.*\#\# / { printf "  %-19s %s\n", $$1, $$2 }'

.PHONY: help help-all
help:
	@$(LIST_TARGETS) Makefile
	@printf '\nRun "make help-all" to list the other targets by subject.\n'

help-all:
	@$(LIST_TARGETS) $(MAKEFILE_LIST)
