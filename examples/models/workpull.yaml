# Three models share four GPUs. docs/guides/models.md runs this file, with or without a cluster.
apiVersion: workpull.dev/v1alpha1
kind: WorkerBudget
metadata: {name: gpus}
spec:
  resource: nvidia.com/gpu
  limit: 4
  minTurnSeconds: 10 # short, so that you can watch; leave it out for real models
---
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: tags}
spec:
  queue: {embedded: {ephemeral: true}}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: taggers}
spec:
  producerRef: {name: tags}
  budget: {name: gpus}
  autoscaling: {maxReplicas: 4, targetDrainSeconds: 5, idleTimeoutSeconds: 600}
  worker: {concurrency: 1, handler: {http: {}}}
  template:
    spec:
      tolerations: [{key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}]
      containers:
        - name: worker
          image: registry.example/models:1
          command: [python3, models.py, tag]
          resources: {limits: {nvidia.com/gpu: 1}}
---
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: embeddings}
spec:
  queue: {embedded: {ephemeral: true}}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: embedders}
spec:
  producerRef: {name: embeddings}
  budget: {name: gpus, share: 3} # three times as many GPUs as another busy pool
  autoscaling: {maxReplicas: 4, targetDrainSeconds: 5, idleTimeoutSeconds: 600}
  worker: {concurrency: 1, handler: {http: {}}}
  template:
    spec:
      tolerations: [{key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}]
      containers:
        - name: worker
          image: registry.example/models:1
          command: [python3, models.py, embed]
          resources: {limits: {nvidia.com/gpu: 1}}
---
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: summaries}
spec:
  queue: {embedded: {ephemeral: true}}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: summarizers}
spec:
  producerRef: {name: summaries}
  budget: {name: gpus}
  autoscaling: {maxReplicas: 2, targetDrainSeconds: 5, idleTimeoutSeconds: 600}
  worker: {concurrency: 1, handler: {http: {}}}
  template:
    spec:
      tolerations: [{key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}]
      containers:
        - name: worker
          image: registry.example/models:1
          command: [python3, models.py, summarize]
          resources: {limits: {nvidia.com/gpu: 2}} # a model that is too large for one GPU
