apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata:
  name: thumbnailer
spec:
  producerRef:
    name: thumbnails
  replicas: 3
  worker:
    concurrency: 1
    flowControlWindow: 50
  drain:
    timeout: 30s
  template:
    spec:
      containers:
        - name: worker
          image: workpull/example-thumbnailer:v0.7.0-dev
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
