{{- include "workpull.checkValues" . -}}
{{- $fullname := include "workpull.fullname" . -}}
{{- /* An exact copy of config/rbac/role.yaml (make generate). */ -}}
{{- $role := .Files.Get "files/role.yaml" | fromYaml -}}
{{- if not .Values.watchNamespaces }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $fullname | quote }}
  labels:
    {{- include "workpull.labels" . | nindent 4 }}
rules:
  {{- toYaml $role.rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $fullname | quote }}
  labels:
    {{- include "workpull.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $fullname | quote }}
subjects:
  - kind: ServiceAccount
    name: {{ include "workpull.serviceAccountName" . | quote }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
{{- /* A Role cannot grant nodes or volumes, and an administrator of a namespace may not create one that names them. */ -}}
{{- $namespaced := list }}
{{- range $role.rules }}
{{- $resources := without .resources "nodes" "persistentvolumes" }}
{{- if $resources }}
{{- $namespaced = append $namespaced (set (deepCopy .) "resources" $resources) }}
{{- end }}
{{- end }}
{{- range .Values.watchNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $fullname | quote }}
  namespace: {{ . | quote }}
  labels:
    {{- include "workpull.labels" $ | nindent 4 }}
rules:
  {{- toYaml $namespaced | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $fullname | quote }}
  namespace: {{ . | quote }}
  labels:
    {{- include "workpull.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $fullname | quote }}
subjects:
  - kind: ServiceAccount
    name: {{ include "workpull.serviceAccountName" $ | quote }}
    namespace: {{ $.Release.Namespace | quote }}
{{- end }}
{{- if .Values.leaderElection }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $fullname }}-leader
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "workpull.labels" . | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [operator.workpull.dev]
    verbs: [get, update]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $fullname }}-leader
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "workpull.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $fullname }}-leader
subjects:
  - kind: ServiceAccount
    name: {{ include "workpull.serviceAccountName" . | quote }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
{{- if .Values.serviceAccount.create }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "workpull.serviceAccountName" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "workpull.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
