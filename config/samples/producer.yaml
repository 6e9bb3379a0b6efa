apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata:
  name: thumbnails
spec:
  queue:
    # In memory only: a restart of the producer loses all unconfirmed jobs and all results.
    memory: {}
  security: {transport: MutualTLS, networkPolicy: {}}
  intake:
    auth: {} # only kubectl workpull may submit, until you add callers
    maxJobBytes: 4194304
