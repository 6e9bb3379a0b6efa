# The Secret holds the URL of the database. The operator does not read it.
apiVersion: v1
kind: Secret
metadata:
  name: orders-database
stringData:
  url: postgres://workpull:change-me@postgres.databases.svc:5432/jobs?sslmode=verify-full
---
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata:
  name: orders
spec:
  replicas: 2 # one active, one standby
  queue:
    postgres:
      urlSecretKeyRef:
        name: orders-database
        key: url
  delivery:
    jobTimeout: 1h
