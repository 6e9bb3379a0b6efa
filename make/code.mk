# The parts of `make generate`, `make verify` and `make lint`.

##@ Generated code and linters

PROTO = $(shell git ls-files --cached --others --exclude-standard '*.proto' | grep -v testdata)

# The output is committed, so that npm installs the client from a clone without a build.
.PHONY: generate-js
generate-js: $(JS_TOOLS)
	$(JS_TOOLS)/.bin/tsc --project client/typescript

# The newest release. No program or manifest that was written against it may break.
export RELEASED := 7bfb39d6

.PHONY: verify-api
verify-api: ## Fail if a change breaks the documented Go packages or the CRDs of the newest release
	cd tools && go run ./apicheck -root .. -accepted $(ROOT)/tools/apicheck/accepted.txt $(RELEASED)

# Users install from the clone, so its version must tell it from the newest release. The chart has the version.
VERSIONED := charts config examples docs/operate README.md package.json client/python/pyproject.toml client/typescript/package.json
VERSION_PLACES := (^ *"?(app)?[vV]ersion"? ?[:=] ?"?|newTag: |VERSION=|release/|workpull[a-z/-]*[:-])v?[0-9]+\.[0-9]+\.[0-9]+

.PHONY: verify-version
verify-version:
	@version="$$(sed -n 's/^version: //p' charts/workpull/Chart.yaml)"; \
	if git grep -nE '$(VERSION_PLACES)' -- $(VERSIONED) ':!*.go' | grep -vE "[^0-9]$$version([\" /\`]|\.tgz|$$)"; then \
	  echo "these lines name another version than $$version, which charts/workpull/Chart.yaml has" >&2; exit 1; fi

.PHONY: zones
zones: ## Pack the time zones of this machine's package tzdata into the programs. ZONES names another folder
	go run ./internal/tools/zonegen $(or $(ZONES),/usr/share/zoneinfo) internal/recurrence/zones.zip

GOVULNCHECK := golang.org/x/vuln/cmd/govulncheck@v1.11.0

.PHONY: vulnerabilities
vulnerabilities: ## Fail if the product calls code with a known vulnerability, in a library or in this Go (needs vuln.go.dev)
	for m in . relay; do go -C "$$m" run $(GOVULNCHECK) ./...; done

# verify-generated compares these files before and after `make generate`. It does not compare them
# with a commit, so it also works on uncommitted changes.
GENERATED = git ls-files --cached --others --exclude-standard -- \
  '*.pb.go' '*zz_generated*' config/crd/bases config/rbac/role.yaml charts/workpull-crds/files charts/workpull/files \
  docs/reference client/typescript/dist

# The files and their folders get their times back. Otherwise Go would repeat each test that reads one of them.
.PHONY: verify-generated
verify-generated:
	@mkdir -p build/times
	@for file in $$($(GENERATED)); do for p in "$$file" "$${file%/*}"; do touch -r "$$p" "build/times/$${p//\//-}.time"; done; done
	$(GENERATED) | sort | xargs sha256sum > build/generated.before
	$(MAKE) generate > build/generate.log 2>&1 || { cat build/generate.log; exit 1; }
	$(GENERATED) | sort | xargs sha256sum > build/generated.after
	diff build/generated.before build/generated.after || { echo "generated files were out of date: commit the result of make generate" >&2; exit 1; }
	@for file in $$($(GENERATED)); do for p in "$$file" "$${file%/*}"; do touch -r "build/times/$${p//\//-}.time" "$$p"; done; done

# `go mod tidy` gets three tries, because a request to the module proxy can fail. Modules that only pin
# programs are left out. Their builds fail if a requirement is missing, and tidying them
# would download what the tests of their dependencies need.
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

.PHONY: lint-words
lint-words: ## Search the docs, messages and comments for known bad phrases. UPDATE=1 lowers the allowed counts
	cd tools && go run ./words -root .. $(if $(UPDATE),-update)

# The linters collect garbage less often, to save time. FAST in settings.mk turns this on.
lint-go: export GOGC := $(if $(FAST),400,100)
lint-go: export GOMEMLIMIT := 3GiB

.PHONY: lint-go
lint-go: $(GOLANGCI_LINT) ## Run golangci-lint
	for m in $(MODULES); do (cd "$$m" && $(GOLANGCI_LINT) run --config $(ROOT)/.golangci.yml ./...); done

.PHONY: lint-js
lint-js: $(JS_TOOLS) ## Run ESLint and tsc
	NODE_PATH=$(JS_TOOLS) $(JS_TOOLS)/.bin/eslint --config tools/js/eslint.config.cjs plugin/page/static tools/mkdocs client bench/peers bench/languages examples/node cmd/kubectl-workpull/testdata test/released/testdata
	$(JS_TOOLS)/.bin/tsc --project tools/js
	$(JS_TOOLS)/.bin/tsc --project client/typescript --noEmit
	$(JS_TOOLS)/.bin/tsc --project tools/js/tsconfig.node.json --typeRoots $(JS_TOOLS)/@types

PYTHON_CLIENT := client/python/workpull $(wildcard client/python/*.py client/testdata/*.py) test/e2e/caller.py
PYTHON_CLIENT += bench/languages/queues examples/python/worker.py examples/models/models.py examples/celery/proj.py $(wildcard cmd/kubectl-workpull/testdata/serve/*.py test/released/testdata/*.py)

# All clones share mypy's cache, so that it checks the types of the standard library and aiohttp only once.
.PHONY: lint-python
lint-python: python-linters-setup ## Run flake8 and mypy
	flake8 --max-line-length 140 $(PYTHON_CLIENT) $(FRAMEWORK_TESTDATA) tools/mkdocs
	mypy --strict --python-version 3.10 --cache-dir $(WORKPULL_CACHE)/mypy $(PYTHON_CLIENT)
	mypy --strict --python-version 3.10 --cache-dir $(WORKPULL_CACHE)/mypy-mkdocs --no-site-packages --ignore-missing-imports \
	  --allow-subclassing-any --disable-error-code import tools/mkdocs

# Older versions of Olric lose members that start together (docs/decisions/001).
OLRIC_MIN := v0.3.18

# golangci-lint's depguard checks only direct imports. This target checks everything that a package links.
.PHONY: lint-dependencies
lint-dependencies:
	@if go list -deps ./cmd/operator | grep -E 'goakt|workpull/operator/workpull'; then echo "cmd/operator must not link GoAkt" >&2; exit 1; fi
	@if go list -deps ./workpull/... | grep -E '^(k8s\.io|sigs\.k8s\.io)/'; then echo "workpull must not link Kubernetes" >&2; exit 1; fi
	@if go list -deps ./runtime/worker/... | grep -E '^(k8s\.io|sigs\.k8s\.io)/' | grep -vx k8s.io/utils/clock; then \
	  echo "runtime/worker must not link Kubernetes: import runtime/internal/node, not runtime/node" >&2; exit 1; fi
	@if go list -deps $$(go list ./internal/... | grep -v /internal/testing/) | grep '^github.com/workpull/operator/' | grep -vE '/operator/(internal/|api/|job$$)'; then \
	  echo "internal/ holds only leaves: move the package that imports these to the folder of its program" >&2; exit 1; fi
	@if go list -deps ./cmd/operator ./cmd/workpull | grep workpull/operator/plugin/; then echo "only the plug-in may import plugin/" >&2; exit 1; fi
	@if go list -deps ./cmd/workpull ./runtime/... ./queue/... | grep workpull/operator/controllers; then echo "the pods' programs must not link the operator" >&2; exit 1; fi
	@if go list -deps ./workpull/... ./queue/... ./client | grep workpull/operator/runtime/; then echo "the libraries must not link the pods' programs" >&2; exit 1; fi
	@olric="$$(go list -m -f '{{.Version}}' github.com/tochemey/olric)"; \
	if [ "$$(printf '%s\n' $(OLRIC_MIN) "$$olric" | sort -V | head -n 1)" != $(OLRIC_MIN) ]; then \
	  echo "github.com/tochemey/olric is $$olric, want $(OLRIC_MIN) or newer (docs/decisions/001)" >&2; exit 1; fi

.PHONY: lint-charts
lint-charts: $(HELM)
	$(HELM) lint --strict charts/workpull charts/workpull-crds

.PHONY: lint-workflows
lint-workflows:
	cd tools && go tool actionlint ../.github/workflows/*
