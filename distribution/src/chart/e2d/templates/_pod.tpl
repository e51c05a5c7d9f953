{{/* What the pods of the members and the pod of the test have in common. */}}
{{- define "e2d.pod" -}}
{{- $security := .Values.podSecurityContext -}}
{{- if include "e2d.openShiftAssignsIds" . }}{{ $security = omit $security "runAsUser" "runAsGroup" "fsGroup" }}{{ end -}}
# Their variables could look like settings of e2d or etcd.
enableServiceLinks: false
securityContext: {{- toYaml $security | nindent 2 }}
{{- with concat (.Values.image.pullSecrets | default list) ((.Values.global).imagePullSecrets | default list) }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "map" . }}{{ quote .name }}{{ else }}{{ quote . }}{{ end }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- include "e2d.texts" . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{- define "e2d.container" -}}
{{- $image := .Values.image.repository -}}
{{- if not (base $image | contains ":") -}}
  {{- $image = printf "%s:%s" $image (include "e2d.text" (.Values.image.tag | default .Chart.AppVersion)) -}}
{{- end -}}
image: {{ quote $image }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
{{- end -}}

{{/* The entries of the authority's secret. */}}
{{- define "e2d.authorityKeys" -}}
{{- if .Values.tls.existingSecret -}}
{{ toYaml .Values.tls.existingSecretKeys }}
{{- else if .Values.tls.certManager.enabled -}}
{cert: tls.crt, key: tls.key}
{{- else -}}
{cert: ca.crt, key: ca.key}
{{- end -}}
{{- end -}}

{{- define "e2d.authorityVolume" -}}
{{- $keys := include "e2d.authorityKeys" . | fromYaml -}}
- name: ca
  secret:
    secretName: {{ include "e2d.authoritySecret" . | quote }}
    # 0440
    defaultMode: 288
    items:
      - {key: {{ quote $keys.cert }}, path: ca.crt}
      - {key: {{ quote $keys.key }}, path: ca.key}
{{- end -}}

{{/* The volume at /etc/e2d/pki, as a list with one item. */}}
{{- define "e2d.pkiVolume" -}}
{{ include (include "e2d.companyCa" . | empty | ternary "e2d.authorityVolume" "e2d.companyVolume") . }}
{{- end -}}

{{- define "e2d.pkiMount" -}}
- {name: {{ (include "e2d.pkiVolume" . | fromYamlArray | first).name }}, mountPath: /etc/e2d/pki, readOnly: true}
{{- end -}}

{{/* The volumes that the release's pods have now, by name. This is empty before the installation. */}}
{{- define "e2d.presentVolumes" -}}
{{- $kind := include "e2d.companion" . | empty | ternary "StatefulSet" "DaemonSet" -}}
{{- range lookup "apps/v1" $kind .Release.Namespace (include "e2d.name" .) | dig "spec" "template" "spec" "volumes" list }}
{{ quote .name }}: {{ toJson . }}
{{- end -}}
{{- end -}}

{{- define "e2d.affinity" -}}
{{- $members := dict "matchLabels" (include "e2d.selector" . | fromYaml) -}}
{{- $machine := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $members -}}
{{- $zone := dict "topologyKey" "topology.kubernetes.io/zone" "labelSelector" $members -}}
{{- $preferred := list (dict "weight" 100 "podAffinityTerm" $zone) -}}
{{- $apart := dict -}}
{{- if eq .Values.antiAffinity "required" -}}
  {{- $_ := set $apart "requiredDuringSchedulingIgnoredDuringExecution" (list $machine) -}}
{{- else -}}
  {{- $preferred = append $preferred (dict "weight" 100 "podAffinityTerm" $machine) -}}
{{- end -}}
{{- $_ := set $apart "preferredDuringSchedulingIgnoredDuringExecution" $preferred -}}
{{ set (.Values.affinity | default dict | deepCopy) "podAntiAffinity" ((.Values.affinity).podAntiAffinity | default $apart) | toYaml }}
{{- end -}}
