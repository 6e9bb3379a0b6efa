# Aggregated into the cluster's own view, edit and admin roles: users who may see
# or change Deployments in a namespace may also see or change Producers, WorkerPools and WorkerBudgets.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: workpull-view
  labels:
    app.kubernetes.io/name: workpull
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [workpull.dev]
    resources: [producers, producers/status, workerbudgets, workerbudgets/status, workerpools, workerpools/scale, workerpools/status]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: workpull-edit
  labels:
    app.kubernetes.io/name: workpull
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [workpull.dev]
    resources: [producers, workerbudgets, workerpools]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [workpull.dev]
    resources: [workerpools/scale]
    verbs: [update, patch]
