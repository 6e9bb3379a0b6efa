apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata:
  name: thumbnailer
spec:
  producerRef:
    name: thumbnails
  autoscaling:
    minReplicas: 0 # the first job starts the first worker
    maxReplicas: 6 # fits a machine with two cores
    targetDrainSeconds: 5
    idleTimeoutSeconds: 5 # short enough to watch; the default is at least 60
  worker:
    concurrency: 1
    flowControlWindow: 2 # these jobs are slow, so a worker needs only a small buffer
  template:
    spec:
      containers:
        - name: worker
          image: workpull/example-thumbnailer:v0.7.0-dev
          env:
            - name: MIN_JOB_DURATION
              value: 250ms
          resources:
            requests:
              cpu: 20m
              memory: 48Mi
            limits:
              memory: 256Mi
