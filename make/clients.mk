# The oldest and the newest versions that the clients support, each as Python-aiohttp-Node.js.
# docs/reference/compatibility.md names them too.
CLIENT_VERSIONS ?= 3.10-3.8-20 3.15-3.13-26

.PHONY: clients-setup
clients-setup: $(CLIENT_VERSIONS:%=$(BIN)/clients-%/complete) ## Put the oldest and the newest Python and Node.js into the cache (needs micromamba or conda)

$(BIN)/clients-%/complete:
	@[ -n "$(CONDA)" ] || { echo "these versions of Python and Node.js come from conda-forge: install micromamba or conda" >&2; exit 1; }
	@rm -rf $(@D)
	$(CONDA) create --yes --quiet --prefix $(@D) --override-channels --channel conda-forge $(join python= aiohttp= nodejs=,$(subst -, ,$*)) pip setuptools wheel
	@touch $@

SERVE_TESTS := TestServe TestServeOutlastsItsAgentAndEndsAfterSIGTERM TestExamplesGreetAndFinishTheirJobAfterCtrlC TestGuidesLeadToAResultOnALaptop
CLIENT_GO_TEST := go test -count 1 -vet=off -v

test-clients: export GOFLAGS := -buildvcs=false -trimpath $(FAST)
test-clients: export CGO_ENABLED := 0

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
