{{- /* The part of workpull.checkValues for numbers, switches, names and units; takes the values. */ -}}
{{- define "workpull.checkScalars" -}}
{{- $values := . }}{{ $metrics := $values.metrics -}}
{{- include "workpull.integer" (list $metrics "metrics." "port" 1024 65535 8080) -}}

{{- range list "leaderElection" "requireSecurity" }}{{ include "workpull.switch" (list $values "" .) }}{{ end -}}
{{- if $values.requireSecurity -}}
{{- fail "requireSecurity was removed, because a Producer is closed unless its manifest opens it: remove the value, or pass --set requireSecurity=false" -}}
{{- end -}}
{{- if not (hasKey $values "replicas") }}{{ $_ := set $values "replicas" (include "workpull.elects" $values | empty | ternary 1 2) }}{{ end -}}
{{- include "workpull.integer" (list $values "" "replicas" 0 10 2) -}}
{{- range list "userRoles" "serviceAccount" }}{{ include "workpull.switch" (list (get $values .) (print . ".") "create") }}{{ end -}}
{{- include "workpull.switch" (list $metrics "metrics." "enabled") -}}
{{- include "workpull.switch" (list $metrics.podMonitor "metrics.podMonitor." "workers") -}}
{{- range list "service" "serviceMonitor" "podMonitor" "prometheusRule" "dashboard" -}}
{{- include "workpull.switch" (list (get $metrics .) (printf "metrics.%s." .) "enabled") -}}
{{- end -}}

{{- range list "nameOverride" "fullnameOverride" "priorityClassName" }}{{ include "workpull.name" (list $values "" .) }}{{ end -}}
{{- include "workpull.name" (list $values.serviceAccount "serviceAccount." "name") -}}
{{- include "workpull.name" (list $metrics.dashboard "metrics.dashboard." "namespace") -}}

{{- range list "serviceMonitor" "podMonitor" -}}
{{- $interval := get (get $metrics .) "interval" -}}
{{- if not (regexMatch "^([0-9]+h)?([0-9]+m)?([0-9]+s)?([0-9]+ms)?$" (toString $interval)) -}}
{{- fail (printf "metrics.%s.interval is %s: write a duration with the unit ms, s, m or h, such as interval: 30s" . (toJson $interval)) -}}
{{- end -}}
{{- end -}}

{{- range list "image" "workpullImage" -}}
{{- $image := get $values . -}}
{{- if hasKey $image "pullPolicy" -}}
{{- $policy := get (dict "always" "Always" "ifnotpresent" "IfNotPresent" "never" "Never") (toString $image.pullPolicy | lower) -}}
{{- if not $policy }}{{ fail (printf "%s.pullPolicy is %s: write Always, IfNotPresent or Never" . (toJson $image.pullPolicy)) }}{{ end -}}
{{- $_ := set $image "pullPolicy" $policy -}}
{{- end -}}
{{- end -}}

{{- range $kind, $amounts := pick $values.resources "requests" "limits" -}}
{{- range $name, $amount := $amounts -}}
{{- $text := toString $amount | trim -}}
{{- if not (regexMatch "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,3})?$" $text) -}}
{{- fail (printf "resources.%s.%s is %s: write a quantity, such as memory: 512Mi or cpu: 500m" $kind $name (toJson $amount)) -}}
{{- end -}}
{{- /* Kubernetes reads 512 as bytes, and 512m as half a byte. */ -}}
{{- if and (eq $kind "limits") (eq $name "memory") (regexMatch "^[0-9]{1,5}([.][0-9]*)?m?$" $text) (regexMatch "[1-9]" $text) -}}
{{- fail (printf "resources.limits.memory is %s, in which the operator cannot start: write the unit Mi or Gi, such as memory: 512Mi" (toJson $amount)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* Makes a value a whole number; takes its parent, the parent's path, its name, its bounds and an example. */ -}}
{{- define "workpull.integer" -}}
{{- $parent := index . 0 }}{{ $name := index . 2 }}{{ $value := get $parent $name }}{{ $text := toString $value | trim -}}
{{- if or (not (regexMatch "^[0-9]{1,9}$" $text)) (lt (atoi $text) (index . 3)) (gt (atoi $text) (index . 4)) -}}
{{- fail (printf "%s%s is %s: write a whole number from %d to %d, such as %s: %d" (index . 1) $name (toJson $value) (index . 3) (index . 4) $name (index . 5)) -}}
{{- end -}}
{{- $_ := set $parent $name (atoi $text) -}}
{{- end -}}

{{- /* Makes a value a boolean, if it is set; takes its parent, the parent's path and its name. */ -}}
{{- define "workpull.switch" -}}
{{- $parent := index . 0 }}{{ $name := index . 2 }}{{ $value := get $parent $name }}{{ $text := toString $value | trim | lower -}}
{{- if has $text (list "true" "yes" "on" "1") }}{{ $_ := set $parent $name true -}}
{{- else if has $text (list "false" "no" "off" "0") }}{{ $_ := set $parent $name false -}}
{{- else if hasKey $parent $name -}}
{{- fail (printf "%s%s is %s: write true or false, such as %s: true" (index . 1) $name (toJson $value) $name) -}}
{{- end -}}
{{- end -}}

{{- /* Makes a value a string; takes its parent, the parent's path and its name. YAML has read `no` and `off` as false. */ -}}
{{- define "workpull.name" -}}
{{- $parent := index . 0 }}{{ $name := index . 2 }}{{ $value := get $parent $name }}{{ $path := print (index . 1) $name -}}
{{- if kindIs "bool" $value }}{{ fail (printf "%s was read as %t: write a name, such as %s: blue, or leave it out" $path $value $name) }}{{ end -}}
{{- $_ := set $parent $name (include "workpull.text" (list $path $value)) -}}
{{- end -}}
