module github.com/workpull/operator/test/cluster

go 1.26.0

require (
	github.com/spf13/cobra v1.10.2
	github.com/workpull/operator v0.0.0
	github.com/workpull/operator/tools v0.0.0
	golang.org/x/mod v0.41.0
	golang.org/x/sys v0.50.0
	sigs.k8s.io/yaml v1.6.0
)

require (
	github.com/distribution/reference v0.6.0 // indirect
	github.com/google/go-containerregistry v0.22.1 // indirect
	github.com/inconshreveable/mousetrap v1.1.0 // indirect
	github.com/klauspost/compress v1.20.3 // indirect
	github.com/opencontainers/go-digest v1.0.0 // indirect
	github.com/opencontainers/image-spec v1.1.1 // indirect
	github.com/spf13/pflag v1.0.10 // indirect
	go.yaml.in/yaml/v2 v2.4.4 // indirect
	golang.org/x/crypto/x509roots/fallback v0.0.0-20261202032733-168022f7de66 // indirect
)

replace github.com/workpull/operator/tools => ../../tools

replace github.com/workpull/operator => ../../
