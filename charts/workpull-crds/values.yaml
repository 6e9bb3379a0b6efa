# Keep the CRDs when the release is uninstalled. If false, uninstalling also
# deletes all Producers and WorkerPools.
keep: true
