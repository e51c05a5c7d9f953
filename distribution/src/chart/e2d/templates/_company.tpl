{{/* The company's issuer as JSON, with cert-manager's defaults. This is empty without one. */}}
{{- define "e2d.issuer" -}}
{{- with .Values.tls.certManager.issuerRef -}}
{{ merge (deepCopy .) (dict "kind" "Issuer" "group" "cert-manager.io") | toJson }}
{{- end -}}
{{- end -}}

{{/* This is empty unless the members' certificates come from a company CA, whose key the pods lack. */}}
{{- define "e2d.companyCa" -}}
{{ if or .Values.tls.certManager.issuerRef .Values.tls.serverSecret .Values.tls.peerSecret }}true{{ end }}
{{- end -}}

{{/* Takes a list of the context and "server" or "peer". The names of the clients' secrets end differently. */}}
{{- define "e2d.memberSecret" -}}
{{ get (first .).Values.tls (print (last .) "Secret") | default (printf "%s-%s-cert" (include "e2d.name" (first .)) (last .)) }}
{{- end -}}

{{/* Takes a list of the context and a name. The result is unique to that name and the namespace, and has at most 64 bytes. */}}
{{- define "e2d.commonName" -}}
{{- $whole := printf "%s.%s.svc" (last .) (first .).Release.Namespace -}}
{{ if gt (len $whole) 64 }}{{ trunc 46 $whole | trimAll ".-" }}-{{ sha256sum $whole | trunc 16 }}{{ else }}{{ $whole }}{{ end }}
{{- end -}}

{{/* The common name of the peer certificate. This is empty if the values do not tell it for an existing secret. */}}
{{- define "e2d.peerName" -}}
{{ .Values.tls.peerCommonName | default (empty .Values.tls.peerSecret | ternary (include "e2d.commonName" (list . (include "e2d.peers" .))) "") }}
{{- end -}}

{{/* The kubelet updates all files of this volume at once, so a certificate always matches its key. */}}
{{- define "e2d.companyVolume" -}}
{{- $cas := dict "ca.crt" (.Values.tls.caCert | default (dict "secret" (include "e2d.memberSecret" (list . "server")))) -}}
{{- with .Values.tls.peerCaCert }}{{ $_ := set $cas "peer-ca.crt" . }}{{ end -}}
- name: certificates
  projected:
    # 0440
    defaultMode: 288
    sources:
      {{- range $side := list "server" "peer" }}
      - secret:
          name: {{ include "e2d.memberSecret" (list $ $side) | quote }}
          items: [{key: tls.crt, path: {{ $side }}.crt}, {key: tls.key, path: {{ $side }}.key}]
      {{- end }}
      {{- range $path, $ca := $cas }}
      - {{ if $ca.secret }}secret{{ else }}configMap{{ end }}:
          name: {{ $ca.secret | default $ca.configMap | quote }}
          items: [{key: {{ $ca.key | default "ca.crt" | quote }}, path: {{ $path }}}]
      {{- end }}
{{- end -}}

{{/* The annotations of the StatefulSet, by which an upgrade sees what would change in running pods. */}}
{{- define "e2d.companyAnnotations" -}}
e2d.crit.sh/issuer: {{ include "e2d.issuer" . | quote }}
e2d.crit.sh/peer-common-name: {{ include "e2d.peerName" . | quote }}
e2d.crit.sh/ca-cert: {{ .Values.tls.caCert | default dict | toJson | quote }}
{{- end -}}

{{/* Takes the flags of etcd, and gives the common names that the peer port allows, separated by commas. */}}
{{- define "e2d.allowedNames" -}}
{{- range $flag, $names := . }}{{ if regexMatch "(?i)peer.cert.allowed.cn$" $flag }}{{ $names }}{{ end }}{{ end -}}
{{- end -}}

{{/* Lists the values that cannot work with a company CA. */}}
{{- define "e2d.companyProblems" -}}
{{- $tls := .Values.tls -}}
{{- $own := (.Values.config).tls | default dict -}}
{{- $server := include "e2d.memberSecret" (list . "server") -}}
{{- $secret := lookup "v1" "Secret" .Release.Namespace $server -}}
{{- $problems := list -}}
{{- range $text, $found := dict
      "tls.existingSecret is for a CA with its key; remove it, or the values of the company CA" $tls.existingSecret
      "tls.certManager.enabled creates a CA; remove it, or set tls.certManager.issuerRef" (and $tls.certManager.enabled (not $tls.certManager.issuerRef))
      "a company CA needs tls.certManager.issuerRef, or both tls.serverSecret and tls.peerSecret" (not (or $tls.certManager.issuerRef (and $tls.serverSecret $tls.peerSecret)))
      "tls.serverNames cannot change the certificate in tls.serverSecret; remove it" (and $tls.serverNames $tls.serverSecret)
      "with a company CA, config.tls accepts only allowPlaintext; use the values in tls instead" (omit $own "allowPlaintext")
      "tls.clients has the common name of a member's certificate; choose another name" (or (has (include "e2d.peerName" .) ($tls.clients | default list)) (has (include "e2d.commonName" (list . (include "e2d.name" .))) ($tls.clients | default list)))
      "every certificate of the company CA would open the peer port; set tls.peerCommonName to the common name in tls.peerSecret, or tls.peerCaCert to a CA that signs only that certificate"
        (not (or (include "e2d.peerName" .) (include "e2d.peerRule" .) (and $tls.peerCaCert (ne (toJson $tls.peerCaCert) (toJson ($tls.caCert | default (dict "secret" $server)))))))
      "every certificate of the company CA could read and write all keys; enable authentication with auth.existingSecret, or set tls.allowAllClients=true"
        (not (or (include "e2d.rootSecret" .) $tls.allowAllClients))
      (printf "the secret %s lacks ca.crt; set tls.caCert to a ConfigMap or Secret with the CA certificate" $server)
        (and $secret (not $tls.caCert) (not (dig "data" "ca.crt" "" $secret))) -}}
  {{- if $found }}{{ $problems = append $problems $text }}{{ end -}}
{{- end -}}
{{ toYaml $problems }}
{{- end -}}

{{/*
Tells why the members would reject each other. A new certificate from cert-manager and a new flag reach all running pods at once.
Other secrets reach only new pods, and the update stops at the first one that cannot join.
*/}}
{{- define "e2d.companyChangeProblem" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "e2d.name" .) -}}
{{- $former := dig "metadata" "annotations" dict $set -}}
{{- $formerCa := get $former "e2d.crit.sh/ca-cert" -}}
{{- $issuer := include "e2d.issuer" . -}}
{{- $name := include "e2d.peerName" . -}}
{{- $names := list (get $former "e2d.crit.sh/peer-common-name") $name | compact | uniq -}}
{{- $allowed := include "e2d.peerRule" . | empty | ternary $name (include "e2d.allowedNames" ((.Values.config).etcd).flags) -}}
{{- $allowedNow := include "e2d.presentConfig" . | fromYaml | dig "etcd" "flags" dict | include "e2d.allowedNames" -}}
{{- $rejected := and $name $allowedNow (not (has $name (splitList "," $allowedNow))) -}}
{{- range $names }}{{ $rejected = or $rejected (and $allowed (not (has . (splitList "," $allowed)))) }}{{ end -}}
{{- if and $formerCa $issuer (ne $issuer (get $former "e2d.crit.sh/issuer")) (or (eq $formerCa "{}") (not .Values.tls.caCert)) -}}
  tls.certManager.issuerRef would replace the certificates and the CA of all pods at once; first upgrade with tls.caCert set to a bundle of the old and the new CA, and wait until the pods are replaced
{{- else if $rejected -}}
  the members would reject each other's peer certificate; first upgrade with config.etcd.flags.peer-cert-allowed-cn set to "{{ join "," $names }}", and keep that while tls.peerCommonName changes
{{- end -}}
{{- end -}}
