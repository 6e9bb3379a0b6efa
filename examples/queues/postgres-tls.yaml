# First store the certificate of the database's authority:
#   kubectl create configmap database-ca --from-file=ca.crt
apiVersion: v1
kind: Secret
metadata:
  name: invoices-database
stringData:
  url: postgres://workpull:change-me@postgres.databases.svc:5432/jobs?sslmode=verify-full&sslrootcert=/etc/database/ca.crt
---
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata:
  name: invoices
spec:
  queue:
    postgres:
      urlSecretKeyRef:
        name: invoices-database
        key: url
  template:
    spec:
      containers:
        - name: producer
          volumeMounts: [{name: database-ca, mountPath: /etc/database, readOnly: true}]
      volumes:
        - {name: database-ca, configMap: {name: database-ca}}
