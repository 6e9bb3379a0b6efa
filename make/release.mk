# The images, and the parts of a release. RELEASING.md describes the steps.

##@ Images and releases

# Each entry is an image's name, a colon and the folder of its program. Go runs in that folder, which may be in any module.
IMAGES := \
  operator:./cmd/operator \
  workpull:./cmd/workpull \
  relay:./relay/cmd/workpull-relay \
  example-hello:./examples/hello \
  example-thumbnailer:./examples/thumbnailer

.PHONY: images
images: ## Build the images as archives into build/images (no daemon needed)
	@mkdir -p build/images/bin
	for image in $(IMAGES); do \
	  name="$${image%%:*}"; \
	  (cd "$${image#*:}" && GOOS=linux $(GO_BUILD) -o $(ROOT)/build/images/bin/$$name .); \
	  (cd tools && go run ./mkimage --ref "$(IMAGE_PREFIX)/$$name:$(IMAGE_TAG)" \
	    --public-cas --out $(ROOT)/build/images/$$name.tar --entrypoint "/$$name" $(ROOT)/build/images/bin/$$name); \
	done

# The images that `make local-install` loads into the cluster.
LOCAL_IMAGES = $(filter-out example-thumbnailer:%,$(IMAGES))

# RELEASING.md describes the variables. A release is written to $(RELEASE_DIR)/$(VERSION).
RELEASE_DIR ?= build/release
RELEASE_TOOL := $(ROOT)/build/bin/release

# The default IMAGE_PREFIX of settings.mk is for development. A release uses the variable only if the caller sets it.
RELEASE_FLAGS = --version $(call quoted,$(VERSION)) --dir $(call quoted,$(RELEASE_DIR)) \
  --image-prefix $(call quoted,$(if $(filter file,$(origin IMAGE_PREFIX)),,$(IMAGE_PREFIX)))
RELEASE_BUILD = $(RELEASE_TOOL) build $(RELEASE_FLAGS) --platforms $(call quoted,$(PLATFORMS)) \
  --download-url $(call quoted,$(DOWNLOAD_URL)) --kustomize $(KUSTOMIZE) $(IMAGES)

.PHONY: release-tool
release-tool:
	@cd tools && CGO_ENABLED=0 go build -buildvcs=false -trimpath -o $(RELEASE_TOOL) ./release

.PHONY: release-push
release-push: release-tool $(filter release,$(MAKECMDGOALS)) ## Push the images of a release to the registry of its IMAGE_PREFIX: make release-push VERSION=v0.7.0
	@$(RELEASE_TOOL) push $(RELEASE_FLAGS)

# The charts have a folder of their own, because a chart and an image are both named workpull.
.PHONY: release-push-charts
release-push-charts: $(HELM) $(filter release,$(MAKECMDGOALS)) ## Push the charts of a release to oci://IMAGE_PREFIX/charts
	@$(if $(filter file,$(origin IMAGE_PREFIX)),echo "IMAGE_PREFIX is not set: want the registry's host and a path" >&2; exit 1)
	@[ -f $(call quoted,$(RELEASE_DIR)/$(VERSION)/checksums.txt) ] || \
	  { echo "VERSION must name a release that make release has written to RELEASE_DIR, such as VERSION=v0.7.0" >&2; exit 1; }
	for chart in workpull-crds workpull; do \
	  $(HELM) push $(HELM_PUSH_FLAGS) $(call quoted,$(RELEASE_DIR)/$(VERSION)/)"$$chart"$(call quoted,-$(VERSION:v%=%).tgz) $(call quoted,oci://$(IMAGE_PREFIX)/charts); \
	done
