apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata:
  name: thumbnails
spec:
  queue:
    memory: {} # a restart of the producer loses all unfinished jobs and all results
  intake:
    maxJobBytes: 4194304
