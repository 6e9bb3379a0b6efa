{{- include "workpull.checkValues" . -}}
{{- if .Values.userRoles.create }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "workpull.fullname" . | trimSuffix "-operator" }}-view
  labels:
    {{- include "workpull.labels" . | nindent 4 }}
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
  name: {{ include "workpull.fullname" . | trimSuffix "-operator" }}-edit
  labels:
    {{- include "workpull.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [workpull.dev]
    resources: [producers, workerbudgets, workerpools]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [workpull.dev]
    resources: [workerpools/scale]
    verbs: [update, patch]
{{- end }}
