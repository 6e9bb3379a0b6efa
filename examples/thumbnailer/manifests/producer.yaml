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
    maxPending: 10000
    maxJobBytes: 4194304
  delivery:
    circuitBreaker: {} # an outage does not use up attempts
    maxAttempts: 25 # retries for about 12 hours
    backoff: {initial: 1s, max: 1h}
    results: {retention: 1h, maxBytes: 256Ki} # clients fetch the thumbnails from the intake
