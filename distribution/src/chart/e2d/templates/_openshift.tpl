{{/*
This is "true" if the pods must leave their user and group IDs to OpenShift. Its SCC restricted-v2 assigns IDs from the range of
the namespace, and refuses all others.

The IDs stay if the values differ from the default, and if the volumes may already belong to the default user, whom an SCC such as
nonroot-v2 admits. The latter cannot be ruled out without access to the cluster, as in `helm template`.
*/}}
{{- define "e2d.openShiftAssignsIds" -}}
{{- $ids := pick (.Values.podSecurityContext | default dict) "runAsUser" "runAsGroup" "fsGroup" | values | toJson -}}
{{- if and (eq $ids "[7980,7980,7980]") (not (.Values.securityContext).runAsUser) -}}
  {{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" -}}
    {{- /* With access, even a list without items is not empty. */ -}}
    {{- $hasAccess := lookup "apps/v1" "StatefulSet" .Release.Namespace "" -}}
    {{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "e2d.name" .) -}}
    {{- $hasDefaultUser := dig "spec" "template" "spec" "securityContext" "runAsUser" 0 $set | int | eq 7980 -}}
    {{- $podsAreRefused := and ($set.spec).replicas (not ($set.status).replicas) -}}
    {{- if and $hasAccess (or (not $hasDefaultUser) $podsAreRefused) }}true{{ end -}}
  {{- end -}}
{{- end -}}
{{- end -}}
