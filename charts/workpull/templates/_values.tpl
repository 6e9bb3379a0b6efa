{{- /*
Brings .Values into one form, in place, or fails with the name of a value and an example. Each template calls it
first. Afterwards no value is null, every map and list exists, and labels, annotations, names and tags are strings.

The schema leaves the types of these values open, because its errors give no example.

Helm removes a value that is set to null, and `helm upgrade --reuse-values` lacks the values that the older chart did
not have. A template cannot read values.yaml, so the defaults for both cases are repeated here.
*/ -}}
{{- define "workpull.checkValues" -}}
{{- $values := .Values -}}
{{- include "workpull.dropNulls" (list $values (keys (omit $values "global" "exports" "tags"))) -}}

{{- range $name, $default := dict
  "leaderElection" true
  "producerFSGroup" "auto"
  "userRoles" (dict "create" true)
  "serviceAccount" (dict "create" true)
  "metrics" (dict "enabled" true)
  "podSecurityContext" (dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault"))
  "securityContext" (dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")))
-}}
{{- if not (hasKey $values $name) }}{{ $_ := set $values $name $default }}{{ end -}}
{{- end -}}

{{- range $name, $example := dict
  "image" "{registry: registry.example, repository: workpull/operator}"
  "workpullImage" "{registry: registry.example, repository: workpull/workpull}"
  "relayImage" "{registry: registry.example, repository: workpull/relay}"
  "userRoles" "{create: false}"
  "serviceAccount" "{create: false, name: workpull}"
  "metrics" "{enabled: false}"
  "resources" "{limits: {memory: 1Gi}}"
  "affinity" "{nodeAffinity: {...}}"
  "podSecurityContext" "{runAsUser: 1000}"
  "securityContext" "{runAsUser: 1000}"
-}}
{{- include "workpull.map" (list $values "" $name $example) -}}
{{- end -}}

{{- range keys (pick $values.resources "requests" "limits") -}}
{{- include "workpull.map" (list $values.resources "resources." . "{memory: 1Gi}") -}}
{{- end -}}

{{- range $name := list "image" "workpullImage" "relayImage" -}}
{{- $image := get $values $name -}}
{{- if and (not $image.repository) (ne $name "relayImage") -}}
{{- fail (printf "%s.repository is empty: leave %s out for the default, or write %s: {repository: example/name}" $name $name $name) -}}
{{- end -}}
{{- /* YAML has read 1.0 as 1 and `on` as true. A larger whole number is a build or a date. */ -}}
{{- $tag := get $image "tag" -}}
{{- if or (kindIs "bool" $tag) (and (kindIs "float64" $tag) (lt $tag 100.0)) -}}
{{- fail (printf "%s.tag was read as %v: put it in quotes, such as tag: \"1.10\"" $name $tag) -}}
{{- end -}}
{{- $_ := set $image "tag" (include "workpull.text" (list (print $name ".tag") $tag)) -}}
{{- end -}}

{{- $metrics := $values.metrics -}}
{{- if not (hasKey $metrics "port") }}{{ $_ := set $metrics "port" 8080 }}{{ end -}}
{{- if not (hasKey $metrics "service") }}{{ $_ := set $metrics "service" (dict "enabled" true) }}{{ end -}}
{{- range list "service" "serviceMonitor" "podMonitor" "prometheusRule" "dashboard" -}}
{{- include "workpull.map" (list $metrics "metrics." . "{enabled: true}") -}}
{{- end -}}

{{- range list "nodeSelector" "podLabels" "podAnnotations" }}{{ include "workpull.textMap" (list $values "" .) }}{{ end -}}
{{- include "workpull.textMap" (list $values.serviceAccount "serviceAccount." "annotations") -}}
{{- range list "service" "dashboard" -}}
{{- include "workpull.textMap" (list (get $metrics .) (printf "metrics.%s." .) "annotations") -}}
{{- end -}}
{{- range list "serviceMonitor" "podMonitor" "prometheusRule" "dashboard" -}}
{{- include "workpull.textMap" (list (get $metrics .) (printf "metrics.%s." .) "labels") -}}
{{- end -}}

{{- include "workpull.list" (list $values "" "watchNamespaces" "[,\\s]+" "[blue, green]") -}}
{{- include "workpull.list" (list $values "" "imagePullSecrets" "[,\\s]+" "[registry]") -}}
{{- include "workpull.list" (list $values "" "extraArgs" "\\s+" "[--zap-log-level=debug]") -}}
{{- include "workpull.list" (list $values "" "tolerations" "" "[{key: dedicated, operator: Exists}]") -}}
{{- include "workpull.list" (list $metrics.prometheusRule "metrics.prometheusRule." "disabled" "[,\\s]+" "[WorkpullDeadJobs]") -}}
{{- $namespaces := list -}}
{{- range $values.watchNamespaces }}{{ $namespaces = append $namespaces (include "workpull.text" (list "watchNamespaces" .)) }}{{ end -}}
{{- $_ := set $values "watchNamespaces" (uniq $namespaces) -}}

{{- $group := include "workpull.text" (list "producerFSGroup" $values.producerFSGroup) | lower | default "auto" -}}
{{- if or (not (regexMatch "^(auto|none|[1-9][0-9]{0,9})$" $group)) (gt (atoi $group) 2147483647) -}}
{{- fail (printf "producerFSGroup is %s: write auto, none or a group ID above 0, such as producerFSGroup: 2000" $group) -}}
{{- end -}}
{{- $_ := set $values "producerFSGroup" $group -}}
{{- include "workpull.checkScalars" $values -}}
{{- end -}}

{{- /* Removes the nulls in and below some keys of a map; takes the map and the keys. */ -}}
{{- define "workpull.dropNulls" -}}
{{- $map := index . 0 -}}
{{- range $key := index . 1 -}}
{{- $value := get $map $key -}}
{{- if kindIs "invalid" $value }}{{ $_ := unset $map $key -}}
{{- else if kindIs "map" $value }}{{ include "workpull.dropNulls" (list $value (keys $value)) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* Makes sure that a value is a map; takes its parent, the parent's path, its name and an example. */ -}}
{{- define "workpull.map" -}}
{{- $parent := index . 0 }}{{ $name := index . 2 }}{{ $value := get $parent $name -}}
{{- if has (toJson $value) (list "\"\"" "[]") }}{{ $_ := set $parent $name dict -}}
{{- else if not (kindIs "map" $value) -}}
{{- fail (printf "%s%s is %s: write a map, such as %s: %s" (index . 1) $name (toJson $value) $name (index . 3)) -}}
{{- end -}}
{{- end -}}

{{- /* Makes a value a map of strings; takes its parent, the parent's path and its name. */ -}}
{{- define "workpull.textMap" -}}
{{- include "workpull.map" (append . "{team: blue}") -}}
{{- $path := print (index . 1) (index . 2) }}{{ $map := get (index . 0) (index . 2) -}}
{{- range $key, $value := $map -}}
{{- if kindIs "map" $value -}}
{{- fail (printf "%s.%s is a map: write a string. With --set, escape the dots of a key, such as '%s.example\\.com/team=blue'" $path $key $path) -}}
{{- end -}}
{{- $_ := set $map $key (include "workpull.text" (list (printf "%s.%s" $path $key) $value)) -}}
{{- end -}}
{{- end -}}

{{- /*
Makes a value a list; takes its parent, the parent's path, its name, the pattern that splits a string or "" if it may
not be one, and an example. A map is a list of one item.
*/ -}}
{{- define "workpull.list" -}}
{{- $parent := index . 0 }}{{ $name := index . 2 }}{{ $separator := index . 3 }}{{ $value := get $parent $name -}}
{{- if has (toJson $value) (list "\"\"" "{}") }}{{ $value = list -}}
{{- else if and (kindIs "string" $value) $separator }}{{ $value = regexSplit $separator $value -1 -}}
{{- else if and (kindIs "map" $value) (has $name (list "tolerations" "imagePullSecrets")) }}{{ $value = list $value -}}
{{- else if not (kindIs "slice" $value) -}}
{{- fail (printf "%s%s is %s: write a list, such as %s: %s" (index . 1) $name (toJson $value) $name (index . 4)) -}}
{{- end -}}
{{- /* Helm reads --set name={} as one empty string. */ -}}
{{- $_ := set $parent $name (without $value "" nil) -}}
{{- end -}}

{{- /*
A string, boolean or whole number as a string; takes its path and the value. Helm reads each number of a values file
as a float. That prints as 1.2e+06, has lost the 0 of 1.10, and is exact only below 2^53.
*/ -}}
{{- define "workpull.text" -}}
{{- $value := index . 1 -}}
{{- if and (kindIs "float64" $value) (eq (floor $value) $value) (lt (maxf $value (mulf $value -1)) 9007199254740992.0) -}}
{{- int64 $value -}}
{{- else if has (kindOf $value) (list "float64" "slice" "map") -}}
{{- fail (printf "%s was read as %s: put it in quotes, such as \"1.10\"" (index . 0) (toJson $value)) -}}
{{- else -}}
{{- $value -}}
{{- end -}}
{{- end -}}
