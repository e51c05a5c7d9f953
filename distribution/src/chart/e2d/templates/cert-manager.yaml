{{- $name := include "e2d.name" . -}}
{{- if include "e2d.issuer" . -}}
{{- /* etcd looks up these names to check the address of a peer. A wildcard would work only with reverse DNS. */ -}}
{{- $domain := printf "%s.svc.%s" .Release.Namespace .Values.clusterDomain -}}
{{- $pods := list -}}
{{- range until 7 }}{{ $pods = append $pods (printf "%s-%d.%s.%s" $name . (include "e2d.peers" $) $domain) }}{{ end -}}
{{- $usages := list "digital signature" "key encipherment" "client auth" -}}
{{- $member := dict "usages" (append $usages "server auth") -}}
{{- $specs := dict -}}
{{- if not .Values.tls.serverSecret -}}
  {{- $service := include "e2d.service" . -}}
  {{- $server := dict "commonName" (include "e2d.commonName" (list . $name)) -}}
  {{- $_ := set $server "dnsNames" (concat $pods (list (printf "%s.%s.svc" $service .Release.Namespace) (print $service "." $domain))) -}}
  {{- range .Values.tls.serverNames -}}
    {{- $field := regexMatch "^[0-9.]+$|:" . | ternary "ipAddresses" "dnsNames" -}}
    {{- $_ := set $server $field (append (get $server $field | default list) .) -}}
  {{- end -}}
  {{- $_ := set $specs (include "e2d.memberSecret" (list . "server")) (merge $server $member) -}}
{{- end -}}
{{- if not .Values.tls.peerSecret -}}
  {{- $_ := set $specs (include "e2d.memberSecret" (list . "peer")) (merge (dict "commonName" (include "e2d.peerName" .) "dnsNames" $pods) $member) -}}
{{- end -}}
{{- range .Values.tls.clients }}{{ $_ := set $specs (printf "%s-%s-tls" $name .) (dict "commonName" . "usages" $usages) }}{{ end -}}
{{- range $secret, $spec := $specs }}
{{- $common := dict "secretName" $secret "issuerRef" (include "e2d.issuer" $ | fromJson) "privateKey" (dict "encoding" "PKCS8" "rotationPolicy" "Always") }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "e2d.metadata" (list $ $secret) }}
spec: {{- merge $spec ($.Values.tls.certManager.spec | default dict | deepCopy) $common | toYaml | nindent 2 }}
{{- end }}
{{- else if .Values.tls.certManager.enabled -}}
{{- $authority := include "e2d.authoritySecret" . -}}
# The authority signs itself and serves this cluster alone, because every certificate of it opens etcd.
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "e2d.metadata" (list . (print $name "-self-signed")) }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "e2d.metadata" (list . $authority) }}
  # cert-manager can be set up to delete a secret together with its certificate.
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  isCA: true
  commonName: {{ $name }} authority
  secretName: {{ $authority }}
  duration: 87600h0m0s
  # The keys of gossip and backups are derived from this key, so a renewal must keep it.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {kind: Issuer, name: {{ $name }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "e2d.metadata" (list . $name) }}
spec:
  ca: {secretName: {{ $authority }}}
{{- range .Values.tls.clients }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "e2d.metadata" (list $ (printf "%s-%s-tls" $name .)) }}
spec:
  commonName: {{ quote . }}
  secretName: {{ $name }}-{{ . }}-tls
  # etcd's peer port admits a certificate without any address. Nobody connects from this one.
  ipAddresses: [0.0.0.0]
  usages: [digital signature, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  issuerRef: {kind: Issuer, name: {{ quote $name }}}
{{- end }}
{{- end }}
