test-released: export GOFLAGS := -buildvcs=false -trimpath $(FAST)
test-released: export CGO_ENABLED := 0

.PHONY: test-released
test-released: ## Mix the programs of RELEASED with those of the working tree, or of the commit CURRENT, and compare what they do (RUN selects cases)
	CURRENT=$(call quoted,$(CURRENT)) WORKPULL_REQUIRE_PROGRAMS=1 go test -tags e2e -count 1 -vet=off -timeout 1h -parallel 4 -v -run '$(RUN)' ./test/released
