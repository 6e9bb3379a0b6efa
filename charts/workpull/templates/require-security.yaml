{{- include "workpull.checkValues" . -}}
{{- if .Values.requireSecurity }}
{{- /* Releases in different namespaces can have the same name. */}}
{{- $name := printf "%s.%s.require-security" (include "workpull.fullname" .) .Release.Namespace }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "workpull.labels" . | nindent 4 }}
spec:
  matchConstraints:
    {{- with .Values.watchNamespaces }}
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: In, values: {{ toJson . }}}
    {{- end }}
    resourceRules:
      - {apiGroups: [workpull.dev], apiVersions: [v1alpha1], resources: [producers], operations: [CREATE, UPDATE]}
  # A Producer that is already open can still be changed. A bare `auth:` can be stored as null, for which hasValue() is true.
  matchConditions:
    - name: new-or-closed
      expression: oldObject == null || oldObject.?spec.?security.?transport.orValue('') == 'MutualTLS' && oldObject.?spec.?intake.?auth.orValue(null) != null
  validations:
    - expression: object.?spec.?security.?transport.orValue('') == 'MutualTLS' && object.?spec.?intake.?auth.orValue(null) != null
      message: "a Producer must be closed to strangers; set security: {transport: MutualTLS} and intake: {auth: {}} in its spec"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "workpull.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
