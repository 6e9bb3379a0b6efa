# A pool with spec.autoscaling joins this budget with `budget: {name: gpus}`.
apiVersion: workpull.dev/v1alpha1
kind: WorkerBudget
metadata:
  name: gpus
spec:
  resource: nvidia.com/gpu
  limit: 8
