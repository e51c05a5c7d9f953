{{- define "e2d.backupKeyVolume" -}}
- name: backup-key
  secret:
    secretName: {{ quote .Values.backup.keySecret }}
    defaultMode: 288
    items: [{key: keys, path: keys}]
{{- end -}}

{{/* Tells why the pods could not read their backups. Deleting the former secret is the way to give up its keys. */}}
{{- define "e2d.backupKeyProblem" -}}
{{- $name := .Values.backup.keySecret | default "" -}}
{{- $secret := and $name (lookup "v1" "Secret" .Release.Namespace $name) | default dict -}}
{{- $keys := dig "data" "keys" "" $secret | b64dec -}}
{{- $volumes := include "e2d.presentVolumes" . | fromYaml -}}
{{- $former := dig "backup-key" "secret" "secretName" "" $volumes -}}
{{- $formerKeys := and $former (lookup "v1" "Secret" .Release.Namespace $former) | default dict | dig "data" "keys" "" | b64dec -}}
{{- $lost := false -}}
{{- range regexFindAll "[A-Za-z0-9+/_-]{43,}" $formerKeys -1 }}{{ $lost = or $lost (not (contains . $keys)) }}{{ end -}}
{{- $formerCa := and (include "e2d.companion" .) $name (not .Values.tls.existingSecret) (dig "ca" "secret" "secretName" "" $volumes) -}}
{{- if and $secret (not $keys) -}}
  the secret {{ $name }} in backup.keySecret lacks the entry "keys"; put the backup keys there, one per line
{{- else if $lost -}}
  backups would become unreadable without the keys in the secret {{ $former }}; set backup.keySecret to a secret that has them all, or delete {{ $former }} if no backup needs them
{{- else if and $formerCa (lookup "v1" "Secret" .Release.Namespace $formerCa) -}}
  backups would become unreadable without the CA key in the secret {{ $formerCa }}; keep tls.existingSecret, or delete {{ $formerCa }} if no backup needs it
{{- end -}}
{{- end -}}
