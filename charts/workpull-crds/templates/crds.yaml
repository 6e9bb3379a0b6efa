{{- /*
The files are exact copies of config/crd/bases (make generate). They are read,
not included, because a description may hold what looks like a template.
*/ -}}
{{- if not (has (toString .Values.keep) (list "true" "false" "<nil>")) }}
{{- fail (printf "keep is %s: write true or false, such as keep: true" (toJson .Values.keep)) }}
{{- end }}
{{- range $path, $_ := .Files.Glob "files/*.yaml" }}
{{- $crd := $.Files.Get $path | fromYaml }}
{{- /* Only false lets the CRDs be deleted, and not null. */}}
{{- if ne (toString $.Values.keep) "false" }}
{{- $_ := set $crd.metadata.annotations "helm.sh/resource-policy" "keep" }}
{{- end }}
---
{{ toYaml $crd }}
{{- end }}
