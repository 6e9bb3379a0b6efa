apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata:
  name: thumbnails
spec:
  queue:
    memory: {} # a restart of the producer loses all unfinished jobs
  intake:
    maxPending: 10000
    maxJobBytes: 4194304
