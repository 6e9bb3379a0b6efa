# Where Producers and WorkerPools have names, replicas and pod labels. List this file under `configurations` in a
# kustomization, or its folder under `components`. kustomize finds the images of containers by itself.
nameReference:
  - group: workpull.dev
    kind: Producer
    fieldSpecs:
      - {group: workpull.dev, kind: WorkerPool, path: spec/producerRef/name}
  - group: workpull.dev
    kind: WorkerPool
    fieldSpecs:
      - {group: autoscaling, kind: HorizontalPodAutoscaler, path: spec/scaleTargetRef/name}
      - {group: keda.sh, kind: ScaledObject, path: spec/scaleTargetRef/name}
  - group: workpull.dev
    kind: WorkerBudget
    fieldSpecs:
      - {group: workpull.dev, kind: WorkerPool, path: spec/budget/name}
  - version: v1
    kind: Secret
    fieldSpecs:
      - {group: workpull.dev, kind: Producer, path: spec/intake/tls/secretName}
      - {group: workpull.dev, kind: Producer, path: spec/intake/auth/apiKeysSecretName}
      - {group: workpull.dev, kind: Producer, path: spec/queue/postgres/urlSecretKeyRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/postgres/urlSecretKeyRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/rabbitmq/urlSecretKeyRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/containers/env/valueFrom/secretKeyRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/containers/env/valueFrom/secretKeyRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/containers/envFrom/secretRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/containers/envFrom/secretRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/initContainers/env/valueFrom/secretKeyRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/initContainers/env/valueFrom/secretKeyRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/initContainers/envFrom/secretRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/initContainers/envFrom/secretRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/imagePullSecrets/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/imagePullSecrets/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/secret/secretName}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/secret/secretName}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/projected/sources/secret/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/projected/sources/secret/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/csi/nodePublishSecretRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/csi/nodePublishSecretRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/azureFile/secretName}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/azureFile/secretName}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/cephfs/secretRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/cephfs/secretRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/cinder/secretRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/cinder/secretRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/flexVolume/secretRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/flexVolume/secretRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/iscsi/secretRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/iscsi/secretRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/rbd/secretRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/rbd/secretRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/scaleIO/secretRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/scaleIO/secretRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/storageos/secretRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/storageos/secretRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/containers/env/valueFrom/secretKeyRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/containers/envFrom/secretRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/initContainers/env/valueFrom/secretKeyRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/initContainers/envFrom/secretRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/imagePullSecrets/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/volumes/secret/secretName}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/volumes/projected/sources/secret/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/volumes/csi/nodePublishSecretRef/name}
  - version: v1
    kind: ConfigMap
    fieldSpecs:
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/containers/env/valueFrom/configMapKeyRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/containers/env/valueFrom/configMapKeyRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/containers/envFrom/configMapRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/containers/envFrom/configMapRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/initContainers/env/valueFrom/configMapKeyRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/initContainers/env/valueFrom/configMapKeyRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/initContainers/envFrom/configMapRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/initContainers/envFrom/configMapRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/configMap/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/configMap/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/projected/sources/configMap/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/projected/sources/configMap/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/containers/env/valueFrom/configMapKeyRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/containers/envFrom/configMapRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/initContainers/env/valueFrom/configMapKeyRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/initContainers/envFrom/configMapRef/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/volumes/configMap/name}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/volumes/projected/sources/configMap/name}
  - version: v1
    kind: ServiceAccount
    fieldSpecs:
      # With /name, a caller of another namespace would be renamed too.
      - {group: workpull.dev, kind: Producer, path: spec/intake/auth/callers/serviceAccount}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/serviceAccountName}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/serviceAccountName}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/serviceAccount}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/serviceAccount}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/serviceAccountName}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/serviceAccount}
  - version: v1
    kind: PersistentVolumeClaim
    fieldSpecs:
      - {group: workpull.dev, kind: Producer, path: spec/queue/embedded/volumeClaimTemplate/spec/dataSource/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/persistentVolumeClaim/claimName}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/persistentVolumeClaim/claimName}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/ephemeral/volumeClaimTemplate/spec/dataSource/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/ephemeral/volumeClaimTemplate/spec/dataSource/name}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/ephemeral/volumeClaimTemplate/spec/dataSourceRef/name}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/ephemeral/volumeClaimTemplate/spec/dataSourceRef/name}
  - group: snapshot.storage.k8s.io
    kind: VolumeSnapshot
    fieldSpecs:
      - {group: workpull.dev, kind: Producer, path: spec/queue/embedded/volumeClaimTemplate/spec/dataSource/name}
  - version: v1
    kind: PersistentVolume
    fieldSpecs:
      - {group: workpull.dev, kind: Producer, path: spec/queue/embedded/volumeClaimTemplate/spec/volumeName}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/ephemeral/volumeClaimTemplate/spec/volumeName}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/ephemeral/volumeClaimTemplate/spec/volumeName}
  - group: storage.k8s.io
    kind: StorageClass
    fieldSpecs:
      - {group: workpull.dev, kind: Producer, path: spec/queue/embedded/volumeClaimTemplate/spec/storageClassName}
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/volumes/ephemeral/volumeClaimTemplate/spec/storageClassName}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/volumes/ephemeral/volumeClaimTemplate/spec/storageClassName}
  - group: scheduling.k8s.io
    kind: PriorityClass
    fieldSpecs:
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/priorityClassName}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/priorityClassName}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/priorityClassName}
  - group: node.k8s.io
    kind: RuntimeClass
    fieldSpecs:
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/runtimeClassName}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/runtimeClassName}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/runtimeClassName}
  - group: resource.k8s.io
    kind: ResourceClaim
    fieldSpecs:
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/resourceClaims/resourceClaimName}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/resourceClaims/resourceClaimName}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/resourceClaims/resourceClaimName}
  - group: resource.k8s.io
    kind: ResourceClaimTemplate
    fieldSpecs:
      - {group: workpull.dev, kind: Producer, path: spec/template/spec/resourceClaims/resourceClaimTemplateName}
      - {group: workpull.dev, kind: WorkerPool, path: spec/template/spec/resourceClaims/resourceClaimTemplateName}
      - {group: workpull.dev, kind: Producer, path: spec/sources/template/spec/resourceClaims/resourceClaimTemplateName}

replicas:
  - {group: workpull.dev, kind: Producer, path: spec/replicas, create: true}
  - {group: workpull.dev, kind: WorkerPool, path: spec/replicas, create: true}

# For `labels` with includeSelectors, and for commonLabels. With `[]`, kustomize creates no list that is missing.
commonLabels:
  - {group: workpull.dev, kind: Producer, path: spec/template/metadata/labels, create: true}
  - {group: workpull.dev, kind: WorkerPool, path: spec/template/metadata/labels, create: true}
  - {group: workpull.dev, kind: Producer, path: "spec/sources[]/template/metadata/labels", create: true}

# For `labels` with includeTemplates.
templateLabels:
  - {group: workpull.dev, kind: Producer, path: spec/template/metadata/labels, create: true}
  - {group: workpull.dev, kind: WorkerPool, path: spec/template/metadata/labels, create: true}
  - {group: workpull.dev, kind: Producer, path: "spec/sources[]/template/metadata/labels", create: true}
