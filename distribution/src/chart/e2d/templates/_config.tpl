{{/*
The name of the secret that holds the configuration in place of the ConfigMap. This is empty unless a key in the value config may
hold a secret. It goes by the names of keys, so it also covers flags of etcd and the matches of a plugin. Any setting of a plugin may be a secret.
*/}}
{{- define "e2d.configSecret" -}}
{{- $withoutFiles := regexReplaceAll `"\w+(File|Key)":"/[^"]*"` (toJson .Values.config) "" -}}
{{- if regexMatch `(?i)"settings":\{"|(token|pass|secret|credential|key|webhook|command)[^"]*":("[^"]|\d)|://[^"]*[@?]` $withoutFiles -}}
{{ include "e2d.name" . }}-config
{{- end -}}
{{- end -}}

{{/* The configuration that the release has now. This is empty before the installation. */}}
{{- define "e2d.presentConfig" -}}
{{- $name := include "e2d.name" . -}}
{{- $open := lookup "v1" "ConfigMap" .Release.Namespace $name | dig "data" "e2d.yaml" "" -}}
{{ lookup "v1" "Secret" .Release.Namespace (print $name "-config") | dig "data" "e2d.yaml" "" | b64dec | default $open }}
{{- end -}}

{{/* This is empty unless the values say themselves which certificates the members' port admits. */}}
{{- define "e2d.peerRule" -}}
{{- range $flag, $_ := ((.Values.config).etcd).flags -}}
  {{- if regexMatch "(?i)peer.cert.allowed.(cn|hostname)$" $flag }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/* This is "set" if the values name a certificate for the members, "unknown" if they may, and otherwise empty. */}}
{{- define "e2d.otherPeerCert" -}}
{{- $answer := "" -}}
{{- $variables := list -}}
{{- range .Values.extraEnv }}{{ $variables = append $variables .name }}{{ end -}}
{{- range $source := .Values.extraEnvFrom -}}
  {{- $name := ($source.secretRef | default $source.configMapRef).name -}}
  {{- $found := and $name (lookup "v1" (hasKey $source "secretRef" | ternary "Secret" "ConfigMap") $.Release.Namespace $name) -}}
  {{- if not $found }}{{ $answer = "unknown" }}{{ end -}}
  {{- range $key, $_ := ($found | default dict).data }}{{ $variables = append $variables (print ($source.prefix | default "") $key) }}{{ end -}}
{{- end -}}
{{ if or ((.Values.config).tls).peerCert (has "E2D_PEER_CERT" $variables) }}set{{ else }}{{ $answer }}{{ end }}
{{- end -}}

{{/* Tells why running nodes could not follow the change of their configuration. */}}
{{- define "e2d.configProblem" -}}
{{- $present := include "e2d.presentConfig" . | fromYaml -}}
{{- $size := dig "cluster" "size" .Values.size $present | int -}}
{{- $inSecret := lookup "v1" "Secret" .Release.Namespace (print (include "e2d.name" .) "-config") -}}
{{- $onlyOwn := dig "etcd" "flags" "peer-cert-allowed-cn" "" $present | toString | eq "e2d-peer" -}}
{{- if and (ne $size (int .Values.size)) (ne (empty $inSecret) (include "e2d.configSecret" . | empty)) -}}
  size cannot change while the configuration moves between the ConfigMap and a secret; upgrade with size={{ $size }} first
{{- else if and $onlyOwn (include "e2d.otherPeerCert" . | eq "set") (not (include "e2d.peerRule" .)) -}}
  the members admit only certificates named e2d-peer; before you give them others, upgrade with both names, separated by a comma, in config.etcd.flags.peer-cert-allowed-cn
{{- end -}}
{{- end -}}
