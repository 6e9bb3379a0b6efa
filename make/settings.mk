# Variables that several subjects share: the cache folder, the names of images, and how Go builds.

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
LESS_GC := env GOGC=400 GOMEMLIMIT=3GiB
FAST ?= '-toolexec=$(LESS_GC)'
USER_GOFLAGS := $(shell go env GOFLAGS)
export GOFLAGS := $(USER_GOFLAGS) $(if $(findstring -toolexec,$(USER_GOFLAGS)),,$(FAST))

# Released programs are built without cgo. The tag grpcnotrace leaves out gRPC's request traces, which are unused.
# They make the linker keep every method of every type, which enlarges the program of a producer's pods by half.
GO_BUILD := CGO_ENABLED=0 go build -trimpath -tags grpcnotrace -ldflags "-s -w"
CLUSTER_TOOL := cd test/cluster && go run ./cmd/cluster

# The Go modules that hold source code. The other modules only pin versions of programs.
MODULES := . relay test/cluster test/cluster/modules/kube-router tools bench bench/peers
# Modules that share Kubernetes' libraries. Their dependencies have the same versions (tools/README.md).
ALIGNED := . relay bench tools tools/helm tools/kustomize $(wildcard test/cluster/modules/*)

# These targets keep the path of the clone out of what they compile, so that all clones share Go's build cache.
CHECKS := vet lint lint-words lint-go lint-workflows verify verify-api testrun quick test test-all test-exact test-real test-uncached test-others test-controllers test-modules test-charts test-programs \
  test-long test-servers test-frameworks test-relay test-released test-karpenter test-clients brokers race conformance verify-conformance \
  check-all crash memory link fuzz mutants sim sim-scaling soak soak-pools \
  bench-elastic bench-idle bench-replay e2e e2e-smoke e2e-up e2e-images e2e-python-image e2e-celery-image e2e-shell-image e2e-run e2e-down chaos chaos-run cluster-build cluster-up cluster-down
$(CHECKS): export GOFLAGS := -buildvcs=false -trimpath $(FAST)
$(CHECKS): export CGO_ENABLED := 0

# $(call quoted,text): the text as one word of the shell.
quoted = '$(subst ','\'',$(1))'

# The path of the clone, for commands. It is quoted, because it may have spaces.
ROOT := $(call quoted,$(CURDIR))
