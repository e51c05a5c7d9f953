{{- if .Values.tls.certManager.enabled -}}
{{- $name := include "e2d.name" . -}}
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
