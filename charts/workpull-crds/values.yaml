# Keep the CRDs when the release is uninstalled. If false, uninstalling also
# deletes all Producers, WorkerPools and WorkerBudgets.
keep: true
