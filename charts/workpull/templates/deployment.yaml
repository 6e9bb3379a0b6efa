{{- include "workpull.checkValues" . -}}
{{- if and (gt (int .Values.replicas) 1) (not .Values.leaderElection) }}
{{- fail "replicas: more than one replica requires leaderElection: true; otherwise all replicas would be active at once" }}
{{- end }}
{{- if and .Values.metrics.enabled (eq (int .Values.metrics.port) 8081) }}
{{- fail "metrics.port: 8081 is reserved for the health probes; choose another port" }}
{{- end }}
{{- $pullSecrets := include "workpull.imagePullSecrets" . }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "workpull.fullname" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "workpull.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  {{- if not .Values.leaderElection }}
  # Without leader election, a rollout must not run two operator pods at once. A pod that is deleted or evicted
  # still overlaps with its replacement while it ends.
  strategy:
    type: Recreate
  {{- else }}
  # One of two pods may go first, so a quota needs no room for a third. Helm can remove these fields for Recreate only
  # if it has set them.
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 25%, maxUnavailable: 50%}
  {{- end }}
  selector:
    matchLabels:
      {{- include "workpull.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "workpull.podLabels" . | nindent 8 }}
      annotations:
        {{- if not (hasKey .Values.podAnnotations "kubectl.kubernetes.io/default-container") }}
        kubectl.kubernetes.io/default-container: operator
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "workpull.serviceAccountName" . | quote }}
      terminationGracePeriodSeconds: 10
      {{- with $pullSecrets }}
      imagePullSecrets:
        {{- range splitList "," . }}
        - name: {{ . | quote }}
        {{- end }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      nodeSelector:
        {{- mergeOverwrite (dict "kubernetes.io/os" "linux") (.Values.nodeSelector | default dict) | toYaml | nindent 8 }}
      {{- with include "workpull.tolerations" . }}
      tolerations:
        {{- . | nindent 8 }}
      {{- end }}
      affinity:
        {{- with .Values.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- if not (hasKey .Values.affinity "podAntiAffinity") }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                matchLabelKeys: [pod-template-hash]
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: workpull, app.kubernetes.io/component: operator}
      # The spread is only preferred, so that the pods also start on one node or in a full cluster. Pods of an older
      # template do not count, because a rollout is about to remove them.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: {app.kubernetes.io/name: workpull, app.kubernetes.io/component: operator}
      {{- end }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      containers:
        - name: operator
          image: {{ include "workpull.image" (list . .Values.image) }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - --leader-elect={{ .Values.leaderElection }}
            - --health-probe-bind-address=:8081
            - --metrics-bind-address={{ if .Values.metrics.enabled }}:{{ .Values.metrics.port }}{{ else }}0{{ end }}
            - --producer-image={{ include "workpull.image" (list . .Values.workpullImage) }}
            {{- with include "workpull.relayImage" . }}
            - --relay-image={{ . }}
            {{- end }}
            - --image-pull-policy={{ .Values.workpullImage.pullPolicy }}
            {{- with $pullSecrets }}
            - --image-pull-secrets={{ . }}
            {{- end }}
            {{- if ne .Values.producerFSGroup "auto" }}
            - --producer-fs-group={{ .Values.producerFSGroup }}
            {{- end }}
            {{- with .Values.watchNamespaces }}
            - --watch-namespaces={{ join "," . }}
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          ports:
            {{- if .Values.metrics.enabled }}
            - name: metrics
              containerPort: {{ .Values.metrics.port }}
            {{- end }}
            - name: health
              containerPort: 8081
          startupProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 20
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 5
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
