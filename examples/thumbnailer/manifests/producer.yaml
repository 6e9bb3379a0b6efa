apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata:
  name: thumbnails
spec:
  queue:
    memory: {} # a restart of the producer loses all unfinished jobs and all results
  security: {transport: MutualTLS, networkPolicy: {}}
  intake:
    auth: {} # only kubectl workpull may submit, until you add callers
    maxJobBytes: 4194304
