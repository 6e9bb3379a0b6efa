# Creates or upgrades the schema as the database's owner, and grants the role workpull its privileges.
#   kubectl logs job/workpull-migrate
apiVersion: v1
kind: Secret
metadata:
  name: database-owner
stringData:
  url: postgres://owner:change-me@postgres.databases.svc:5432/jobs?sslmode=verify-full
---
apiVersion: batch/v1
kind: Job
metadata:
  name: workpull-migrate
spec:
  backoffLimit: 2
  ttlSecondsAfterFinished: 3600
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: migrate
          image: registry.example/workpull:v0.7.0-dev # the stock image of your producers
          command: [/workpull, migrate, --grant, workpull]
          env:
            - name: WORKPULL_QUEUE_URL
              valueFrom: {secretKeyRef: {name: database-owner, key: url}}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
