{{/* Takes a list of the context and the URL of a store. The text never repeats the URL, which might hold a password. */}}
{{- define "e2d.storeProblem" -}}
{{- $v := (first .).Values -}}
{{- /* An s3:// URL may end with the settings of its server. */ -}}
{{- $setting := `(endpoint|region|pathStyle|caCert|serverSideEncryption|kmsKeyId|roleArn|roleSessionName|profile)=[^&@\s]+` -}}
{{- $url := regexReplaceAll (printf `^(s3://[^?]*)\?%s(&%s)*$` $setting $setting) (last .) "${1}" -}}
{{- $mounted := and $v.backup.existingClaim (hasPrefix "file:///backups/" $url) -}}
{{- range $v.extraVolumeMounts -}}
  {{- $mounted = or $mounted (hasPrefix (printf "file://%s/" (toString .mountPath | clean)) $url) -}}
{{- end -}}
{{- if not (regexMatch `^[a-z][a-z0-9+.-]*://\S*$` $url) -}}
  is not a URL; write one like s3://BUCKET/etcd.snapshot
{{- else if regexMatch `://[^/]*@|\?` $url -}}
  contains credentials or a query with unknown settings; credentials belong in backup.credentials
{{- else if regexMatch `://[^/]*/(.*/)?(\.[^/]*|[^/]*[^A-Za-z0-9_./-][^/]*)$` $url -}}
  ends in a name that backups cannot have; use letters, digits, '.', '_' and '-', and no '.' first
{{- else if hasPrefix "file:" $url -}}
  {{- if not $mounted -}}
  is not on a shared volume; set backup.existingClaim, and write file:///backups/etcd/etcd.snapshot
  {{- end -}}
{{- else if regexMatch `^[^:]*://(/|$)|^https://[^./]+\.(blob\.core|digitaloceanspaces)\.[^/]*/?$` $url -}}
  has no bucket; write a URL like s3://BUCKET/etcd.snapshot
{{- else if and (not $v.backup.plugin) (not (regexMatch `^(s3|gs|swift)://|^https://[^/]+\.(blob\.core\.|digitaloceanspaces\.com)` $url)) -}}
  is not a built-in type of store; write s3://, gs://, swift://, file://, or the https:// URL of Azure or Spaces. Another S3 server belongs in backup.s3.endpoint, and a plugin's store needs backup.plugin=true
{{- end -}}
{{- end -}}

{{/* Members with different authorities cannot talk to each other, and a new authority cannot read the old backups. */}}
{{- define "e2d.authorityProblem" -}}
{{- $tls := .Values.tls -}}
{{- $name := include "e2d.authoritySecret" . -}}
{{- $keys := include "e2d.authorityKeys" . | fromYaml -}}
{{- $secret := lookup "v1" "Secret" .Release.Namespace $name -}}
{{- $key := dig "data" $keys.key "" $secret | b64dec | trim -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "e2d.name" .) -}}
{{- $former := include "e2d.presentVolumes" . | fromYaml | dig "ca" "secret" "secretName" "" -}}
{{- $formerCompany := dig "metadata" "annotations" "e2d.crit.sh/ca-cert" "" $set -}}
{{- $company := include "e2d.companyCa" . -}}
{{- $needsCaKey := and .Values.backup.encryption (not .Values.backup.keySecret) -}}
{{- $formerData := and $former (lookup "v1" "Secret" .Release.Namespace $former).data | default dict -}}
{{- $shared := false -}}
{{- range $formerData -}}
  {{- $shared = or $shared (and $key . (or (contains $key (b64dec .)) (contains (b64dec . | trim) $key))) -}}
{{- end -}}
{{- if not $tls.enabled -}}
  {{- if or $former $formerCompany -}}
  tls.enabled cannot be disabled in a cluster that has TLS; for clients without TLS, set tls.plainClients
  {{- end -}}
{{- else if or (and $company $former) (and $formerCompany (not $company)) -}}
  a running cluster cannot change between a CA with its key and a company CA, because old and new pods would reject each other; see "Use a company CA" in docs/kubernetes/chart.md
{{- else if and (not $former) (not $formerCompany) (dig "spec" "selector" "matchLabels" "app.kubernetes.io/name" "" $set | eq "e2d") (not ((.Values.config).tls).allowPlaintext) -}}
  tls.enabled cannot be turned on in one step; upgrade with config.tls.allowPlaintext=true first, as "Change a running cluster to TLS" in the manual explains
{{- else if $company -}}
  {{ include "e2d.companyChangeProblem" . }}
{{- else if and $secret (not (and $key (dig "data" $keys.cert "" $secret))) -}}
  the secret {{ $name }} lacks {{ $keys.cert }} or {{ $keys.key }}; tls.existingSecret and tls.existingSecretKeys must specify a CA certificate and its key
{{- else if and $formerData (not $shared) -}}
  tls.existingSecret or tls.certManager.enabled would replace the cluster's CA, because the secret {{ $name }} does not hold the key that is in {{ $former }}; copy that key into it first
{{- else if and (not $secret) (not $tls.existingSecret) -}}
  {{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" (include "e2d.name" .)) -}}
  {{- if and $former (not $tls.certManager.enabled) -}}
  the secret {{ $former }} with the cluster's CA is gone; create it again from your copy or from /etc/e2d/pki in a pod, or set tls.existingSecret to a copy
  {{- else if and (not $set) (dig "metadata" "labels" "app.kubernetes.io/name" "" $claim | eq "e2d") -}}
  the PVC {{ $claim.metadata.name }} is left from an earlier cluster, but the secret {{ $name }} is not; set tls.existingSecret to that cluster's CA, or install under another name
  {{- else if and .Values.standby.follow $needsCaKey -}}
  standby.follow with backup.encryption needs the primary's key in backup.keySecret, or its CA in tls.existingSecret
  {{- else if and .Values.backup.restoreFrom $needsCaKey -}}
  backup.restoreFrom with backup.encryption needs the original's key in backup.keySecret, or its CA in tls.existingSecret
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* The milliseconds of a duration that the schema has accepted, or 0 for anything else. */}}
{{- define "e2d.millis" -}}
{{- $units := dict "ms" 1 "s" 1000 "m" 60000 "h" 3600000 "d" 86400000 -}}
{{- $sum := 0 -}}
{{- range regexFindAll "[0-9.]+[a-z]+" (toString .) -1 -}}
  {{- $sum = mulf (regexFind "[0-9.]+" .) (get $units (regexFind "[a-z]+" .)) | add $sum -}}
{{- end -}}
{{ $sum }}
{{- end -}}

{{/* The amount of a quantity such as 250m or 1Gi, or 0 if it is missing or has a rare unit. */}}
{{- define "e2d.amount" -}}
{{- $units := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 -}}
{{- $unit := regexFind "[A-Za-z]*$" (toString .) -}}
{{ mulf (toString . | trimSuffix $unit) (get $units $unit) }}
{{- end -}}
