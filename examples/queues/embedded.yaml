apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata:
  name: orders
spec:
  queue:
    embedded:
      volumeClaimTemplate:
        spec:
          # storageClassName: defaults to the cluster's default class
          # accessModes: [ReadWriteOnce] if the class does not support ReadWriteOncePod
          resources:
            requests:
              storage: 10Gi # can be increased later
      persistentVolumeClaimRetentionPolicy:
        whenDeleted: Retain # the default: a recreated Producer reuses the volume
  delivery:
    jobTimeout: 1h
    deduplicationWindow: 1h
