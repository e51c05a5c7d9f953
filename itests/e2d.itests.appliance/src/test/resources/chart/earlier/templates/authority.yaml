{{- /* The secrets as an earlier chart has made them. The certificate of the client names no address. */ -}}
{{- $authority := genCAWithKey "etcd authority" 3650 (genPrivateKey "ecdsa") -}}
{{- $client := genSignedCertWithKey "client" nil nil 3650 $authority (genPrivateKey "ecdsa") -}}
apiVersion: v1
kind: Secret
metadata: {name: etcd-ca}
immutable: true
data:
  ca.crt: {{ b64enc $authority.Cert }}
  ca.key: {{ b64enc $authority.Key }}
---
apiVersion: v1
kind: Secret
metadata: {name: etcd-client-tls}
type: kubernetes.io/tls
immutable: true
data:
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $client.Cert }}
  tls.key: {{ b64enc $client.Key }}
