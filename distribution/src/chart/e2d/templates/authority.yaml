{{- /*
The authority that the chart makes, and the certificates of its clients. The authority decrypts the backups, so nothing may
replace it. The secrets are immutable, so that the API server refuses the new keys of a tool that renders without lookup.
*/ -}}
{{- if and .Values.tls.enabled (not .Values.tls.certManager.enabled) (not (include "e2d.companion" .)) (not (include "e2d.companyCa" .)) -}}
{{- $name := include "e2d.name" . -}}
{{- $days := 3650 -}}
{{- $own := not .Values.tls.existingSecret -}}
{{- $found := lookup "v1" "Secret" .Release.Namespace (print $name "-ca") -}}
{{- $authority := $found.data -}}
{{- if and $own (not $found) -}}
  {{- $made := genCAWithKey (print $name " authority") $days (genPrivateKey "ecdsa") -}}
  {{- $authority = dict "ca.crt" (b64enc $made.Cert) "ca.key" (b64enc $made.Key) -}}
{{- end -}}
{{- /*
A secret that somebody else has created under this name is used, and stays theirs. The chart's own stays in the release even
when it is no longer used, because Helm 3 could not roll back to it otherwise.
*/ -}}
{{- if or (and $own (not $found)) (include "e2d.owns" (list . $found)) }}
---
# Argo CD and `helm template` make another authority each time. Give them tls.existingSecret or tls.certManager.enabled.
apiVersion: v1
kind: Secret
{{ include "e2d.metadata" (list . (print $name "-ca")) }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
immutable: true
data: {{- toYaml $authority | nindent 2 }}
{{- end }}

{{- range $client := .Values.tls.clients }}
{{- $secret := printf "%s-%s-tls" $name $client }}
{{- $found := lookup "v1" "Secret" $.Release.Namespace $secret }}
{{- $data := include "e2d.owns" (list $ $found) | empty | ternary dict $found.data }}
{{- $replaced := and $data $authority (eq (get $data "ca.crt") (get $authority "ca.crt")) (include "e2d.namesNoAddress" (get $data "tls.crt")) }}
{{- if or $replaced (and $own (not $found)) }}
  {{- /*
  Nothing renews this certificate. So it does not end before the chart's authority, of whose end the nodes warn. etcd's peer port
  admits a certificate without any address, so this one names an address from which nobody connects.
  */}}
  {{- $signer := buildCustomCert (get $authority "ca.crt") (get $authority "ca.key") }}
  {{- $made := genSignedCertWithKey $client (list "0.0.0.0") nil $days $signer (genPrivateKey "ecdsa") }}
  {{- $data = dict "ca.crt" (get $authority "ca.crt") "tls.crt" (b64enc $made.Cert) "tls.key" (b64enc $made.Key) }}
{{- end }}
{{- /* A secret that was replaced stays mutable, because a rollback writes the former certificate into it. */}}
{{- $mutable := and $data $found (or $replaced (not $found.immutable)) }}
{{- if $mutable }}
---
# An immutable secret can only be deleted and created anew, which Helm does with a hook.
apiVersion: v1
kind: Secret
{{ include "e2d.metadata" (list $ $secret (dict "app.kubernetes.io/managed-by" "Helm")) }}
  annotations:
    helm.sh/hook: {{ if $replaced }}pre-upgrade,{{ end }}pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation
    meta.helm.sh/release-name: {{ quote $.Release.Name }}
    meta.helm.sh/release-namespace: {{ quote $.Release.Namespace }}
type: kubernetes.io/tls
data: {{- toYaml $data | nindent 2 }}
{{- end }}
{{- with $data }}
---
apiVersion: v1
kind: Secret
{{ include "e2d.metadata" (list $ $secret) }}
type: kubernetes.io/tls
{{- if not $mutable }}
immutable: true
{{- end }}
data: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Takes a certificate as a secret holds it. Helm cannot parse one, so this looks for the encoding of the address 0.0.0.0. */ -}}
{{- define "e2d.namesNoAddress" -}}
{{ if not (regexReplaceAll `-----[A-Z ]+-----|\s` (b64dec .) "" | b64dec | contains "\x87\x04\x00\x00\x00\x00") }}true{{ end }}
{{- end }}

{{- /* Takes a list of the context and an object. It is empty unless the object belongs to this release. */ -}}
{{- define "e2d.owns" -}}
{{ if eq (last . | dig "metadata" "annotations" "meta.helm.sh/release-name" "") (first .).Release.Name }}true{{ end }}
{{- end }}
