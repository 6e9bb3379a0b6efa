apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata:
  name: thumbnails
spec:
  queue:
    # In memory only: a restart of the producer loses all unconfirmed jobs and all results.
    memory: {}
  intake:
    maxJobBytes: 4194304
