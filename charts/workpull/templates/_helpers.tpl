{{- /*
In a parent chart .Chart.Name is the alias. That may have capitals and underscores, which
names of objects may not.
*/ -}}
{{- define "workpull.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride -}}
{{- else -}}
{{- $name := default (.Chart.Name | lower | replace "_" "-") .Values.nameOverride -}}
{{- if contains $name .Release.Name -}}
{{- printf "%s-operator" .Release.Name | trunc 52 | trimAll "-." -}}
{{- else -}}
{{- printf "%s-%s-operator" .Release.Name $name | trunc 52 | trimAll "-." -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* The name of a Service has no dots, and starts with a letter. That of a release may have dots and start with a digit. */ -}}
{{- define "workpull.metricsService" -}}
{{- $name := include "workpull.fullname" . | replace "." "-" -}}
{{- if regexMatch "^[0-9]" $name }}wp-{{ end }}{{ $name }}-metrics
{{- end -}}

{{- define "workpull.serviceAccountName" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "workpull.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- required "serviceAccount.name must be set when serviceAccount.create is false" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{- define "workpull.selectorLabels" -}}
app.kubernetes.io/name: workpull
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: operator
{{- end -}}

{{- define "workpull.labels" -}}
{{ include "workpull.selectorLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-._" | quote }}
{{- end -}}

{{- /* The user's pod labels, except for those that the selector needs. */ -}}
{{- define "workpull.podLabels" -}}
{{- $labels := include "workpull.labels" . | fromYaml -}}
{{- range $name, $value := .Values.podLabels }}{{ $_ := set $labels $name $value }}{{ end -}}
{{- range $name, $value := include "workpull.selectorLabels" . | fromYaml }}{{ $_ := set $labels $name $value }}{{ end -}}
{{- toYaml $labels -}}
{{- end -}}

{{- /*
Names of Secrets, comma-separated. Each is a string or {name: ...}. A global value of
another form is meant for other charts.
*/ -}}
{{- define "workpull.imagePullSecrets" -}}
{{- $global := (default dict .Values.global).imagePullSecrets -}}
{{- if kindIs "string" $global }}{{ $global = regexSplit "[,\\s]+" $global -1 }}{{ end -}}
{{- if not (kindIs "slice" $global) }}{{ $global = list }}{{ end -}}
{{- $names := list -}}
{{- range concat $global .Values.imagePullSecrets -}}
{{- $name := . -}}
{{- if kindIs "map" . }}{{ $name = .name }}{{ end -}}
{{- if regexMatch "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$" (toString $name) }}{{ $names = append $names $name }}{{ end -}}
{{- end -}}
{{- $names | uniq | join "," -}}
{{- end -}}

{{- /* [registry/]repository[:tag][@digest]; takes the chart's root and the image. */ -}}
{{- define "workpull.image" -}}
{{- $root := index . 0 -}}
{{- $image := index . 1 -}}
{{- $registry := $image.registry -}}
{{- $global := (default dict $root.Values.global).imageRegistry -}}
{{- if and (not $registry) (kindIs "string" $global) }}{{ $registry = $global }}{{ end -}}
{{- if $registry }}{{ trimSuffix "/" $registry }}/{{ end -}}
{{- $image.repository -}}
{{- if $image.digest }}@{{ $image.digest }}{{ else }}:{{ default $root.Chart.AppVersion $image.tag }}{{ end -}}
{{- end -}}

{{- /*
The relay's image, or nothing if relayImage is empty. The operator then derives the image from the stock image.
*/ -}}
{{- define "workpull.relayImage" -}}
{{- $relay := .Values.relayImage }}{{ $stock := .Values.workpullImage -}}
{{- if compact (values $relay) -}}
{{- $repository := default (regexReplaceAll "(^|[/_.-])workpull$" $stock.repository "${1}relay") $relay.repository -}}
{{- if and (not $relay.repository) (eq $repository $stock.repository) -}}
{{- fail "relayImage.repository is empty, and workpullImage.repository does not end in workpull: write relayImage: {repository: example/relay}" -}}
{{- end -}}
{{- include "workpull.image" (list . (dict "registry" (default $stock.registry $relay.registry) "repository" $repository
  "tag" (default $stock.tag $relay.tag) "digest" $relay.digest)) -}}
{{- end -}}
{{- end -}}

{{- /* The chart's labels with the user's on top; takes the chart's root and the user's labels. */ -}}
{{- define "workpull.labelsWith" -}}
{{- $labels := include "workpull.labels" (index . 0) | fromYaml -}}
{{- range $name, $value := index . 1 }}{{ $_ := set $labels $name $value }}{{ end -}}
{{- toYaml $labels -}}
{{- end -}}

{{- /* Is empty if leaderElection or an extra argument switches the election off; takes the values. */ -}}
{{- define "workpull.elects" -}}
{{- if and .leaderElection (not (regexMatch "(^| )--?leader-elect=[0fF]" (join " " .extraArgs))) }}true{{ end -}}
{{- end -}}

{{- /*
The user's tolerations, and short ones for a lost node unless the user's cover it. Without an election, Kubernetes'
five minutes stay, because the pod on a silent node may still work beside its replacement.
*/ -}}
{{- define "workpull.tolerations" -}}
{{- $all := .Values.tolerations -}}
{{- range $taint := list "node.kubernetes.io/not-ready" "node.kubernetes.io/unreachable" -}}
{{- $needed := include "workpull.elects" $.Values -}}
{{- range $.Values.tolerations -}}
{{- if and (eq (default $taint .key | toString) $taint) (eq (default "NoExecute" .effect) "NoExecute") }}{{ $needed = "" }}{{ end -}}
{{- end -}}
{{- if $needed }}{{ $all = append $all (dict "key" $taint "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" 30) }}{{ end -}}
{{- end -}}
{{- with $all }}{{ toYaml . }}{{ end -}}
{{- end -}}
