{{- /* This file renders nothing. It refuses values that the schema cannot judge, and names all of them at once. */ -}}
{{- /* It does not check whether etcd knows a flag, a store answers, or the named secrets, claims and files exist. */ -}}
{{- $v := .Values -}}
{{- $config := $v.config | default dict -}}
{{- $problems := list -}}

{{- if not $v.image.repository -}}
  {{- $problems = append $problems "image.repository is not set; set it to the name of the image that you have pushed" -}}
{{- end -}}

{{- /* Each line has a value and its name, and then the same for what it needs. */ -}}
{{- $authority := "a CA, which tls.enabled=false leaves out" -}}
{{- $company := include "e2d.companyCa" . -}}
{{- $companyValues := "tls.certManager.issuerRef, or tls.serverSecret and tls.peerSecret" -}}
{{- $hasKey := or $v.backup.keySecret (and $v.tls.enabled (not $company)) -}}
{{- $encrypts := kindIs "bool" $v.backup.encryption | ternary $v.backup.encryption $v.backup.keySecret -}}
{{- $secondary := eq (toString $v.backup.secondary) "off" | ternary "" $v.backup.secondary -}}
{{- range list
      (list $v.backup.encryption "backup.encryption" $hasKey "a CA key, which these pods lack, or a key in backup.keySecret")
      (list $company "a company CA in tls" $v.tls.enabled "tls.enabled")
      (list $v.tls.caCert "tls.caCert" $company $companyValues)
      (list $v.tls.peerCommonName "tls.peerCommonName" $company $companyValues)
      (list $v.tls.peerCaCert "tls.peerCaCert" $v.tls.peerSecret "tls.peerSecret")
      (list $v.tls.certManager.spec "tls.certManager.spec" $v.tls.certManager.issuerRef "tls.certManager.issuerRef")
      (list $v.backup.keySecret "backup.keySecret" $v.backup.url "backup.url")
      (list $v.tls.existingSecret "tls.existingSecret" $v.tls.enabled "tls.enabled")
      (list $v.tls.certManager.enabled "tls.certManager.enabled" $v.tls.enabled "tls.enabled")
      (list $config.tls "config.tls" $v.tls.enabled $authority)
      (list ($config.listen).page "config.listen.page" $v.tls.enabled $authority)
      (list $v.backup.encryption "backup.encryption" $v.backup.url "backup.url")
      (list $v.backup.s3 "backup.s3" $v.backup.url "backup.url, such as s3://BUCKET/etcd.snapshot")
      (list $v.backup.credentials "backup.credentials" $v.backup.url "backup.url")
      (list $v.backup.existingSecret "backup.existingSecret" $v.backup.url "backup.url")
      (list $v.backup.existingClaim "backup.existingClaim" $v.backup.url "backup.url, such as file:///backups/etcd/etcd.snapshot")
      (list $config.snapshot "config.snapshot" $v.backup.url "backup.url")
      (list $config.companion "config.companion" (include "e2d.companion" .) "companion.of")
      (list ($v.companion).etcdDataDir "companion.etcdDataDir" (include "e2d.companion" .) "companion.of")
      (list ($v.companion).certificatesDir "companion.certificatesDir" (include "e2d.companion" . | eq "kubeadm") "companion.of=kubeadm")
      (list ($v.companion).saveFiles "companion.saveFiles" (include "e2d.companion" .) "companion.of")
      (list ($v.companion).saveFiles "companion.saveFiles" $encrypts "backup.encryption or backup.keySecret, because the store then holds the keys to the cluster")
      (list ($v.companion).extraPaths "companion.extraPaths" ($v.companion).saveFiles "companion.saveFiles")
      (list (include "e2d.companion" .) "companion.of" $v.backup.url "backup.url")
      (list $config.bundle "config.bundle" $v.backup.url "backup.url")
      (list $secondary "backup.secondary" $v.backup.url "backup.url")
      (list $secondary "backup.secondary" (list $v.backup.url $v.backup.restoreFrom $v.standby.follow | has $secondary | not) "another store than backup.url, backup.restoreFrom and standby.follow")
      (list $v.backup.restoreFrom "backup.restoreFrom" (and $v.backup.url (ne (toString $v.backup.url) (toString $v.backup.restoreFrom))) "another store of its own in backup.url")
      (list $v.standby.follow "standby.follow" (and $v.backup.url (ne (toString $v.backup.url) (toString $v.standby.follow))) "another store of its own in backup.url")
      (list $v.metrics.rules.enabled "metrics.rules.enabled" $v.metrics.serviceMonitor.enabled "metrics.serviceMonitor.enabled")
      (list $v.metrics.dashboard.enabled "metrics.dashboard.enabled" $v.metrics.serviceMonitor.enabled "metrics.serviceMonitor.enabled")
      (list (not $v.serviceAccount.create) "serviceAccount.create=false" $v.serviceAccount.name "serviceAccount.name") -}}
  {{- if and (index . 0) (not (index . 2)) -}}
    {{- $problems = append $problems (printf "%s needs %s" (index . 1) (index . 3)) -}}
  {{- end -}}
{{- end -}}

{{- range list
      (list $v.image.tag "image.tag" (base $v.image.repository | contains ":") "a tag in image.repository")
      (list $v.tls.existingSecret "tls.existingSecret" $v.tls.certManager.enabled "tls.certManager.enabled")
      (list $v.backup.restoreFrom "backup.restoreFrom" $v.standby.follow "standby.follow")
      (list ($v.backup.s3).kmsKeyId "backup.s3.kmsKeyId" (eq (toString ($v.backup.s3).serverSideEncryption) "AES256") "the serverSideEncryption AES256")
      (list $v.backup.keySecret "backup.keySecret" (eq (toString ($config.snapshot).format) "e2d") "config.snapshot.format=e2d")
      (list $v.auth.rootPassword "auth.rootPassword" $v.auth.existingSecret "auth.existingSecret")
      (list ($config.etcd).user "config.etcd.user" (include "e2d.rootSecret" .) "a root password in auth")
      (list $v.backup.credentials "backup.credentials" $v.backup.existingSecret "backup.existingSecret") -}}
  {{- if and (index . 0) (index . 2) -}}
    {{- $problems = append $problems (printf "%s and %s are mutually exclusive; remove one of them" (index . 1) (index . 3)) -}}
  {{- end -}}
{{- end -}}

{{- range $key, $instead := dict
      "name" "" "dataDir" "" "host" "clusterDomain" "cluster.size" "size" "follow" "standby.follow"
      "listen.client" "service.port" "listen.peer" "" "listen.gossip" "" "listen.web" ""
      "tls.caCert" "tls.existingSecret" "tls.caKey" "tls.existingSecret" "tls.serverNames" "tls.serverNames"
      "tls.plainClients" "tls.plainClients" "etcd.rootPasswordFile" "auth.existingSecret"
      "snapshot.file" "backup.url" "snapshot.interval" "backup.interval" "snapshot.encryption" "backup.encryption"
      "snapshot.secondary" "backup.secondary" "snapshot.restoreFrom" "backup.restoreFrom" "snapshot.keyFile" "backup.keySecret"
      "companion.saveFiles" "companion.saveFiles" "companion.extraPaths" "companion.extraPaths"
      "snapshot.s3" "backup.s3" "companion.of" "companion.of" "companion.etcdDataDir" "companion.etcdDataDir" -}}
  {{- $path := splitList "." $key -}}
  {{- if hasKey (rest $path | empty | ternary $config (get $config (first $path)) | default dict) (last $path) -}}
    {{- $advice := empty $instead | ternary "remove it" (printf "use the value %s instead" $instead) -}}
    {{- $problems = append $problems (printf "config.%s is set by the chart; %s" $key $advice) -}}
  {{- end -}}
{{- end -}}

{{- $ownFlags := list "name" "(data|wal)-dir" "(listen|advertise)-(client|peer)-urls" "initial-(cluster|advertise).*"
      "(peer-)?(cert-file|key-file|trusted-ca-file|client-cert-auth|auto-tls)" "logger" "log-outputs" "strict-reconfig-check"
      "pre-vote" "unsafe-no-fsync" "force-new-cluster" "discovery(-srv)?" "proxy" "config-file" -}}
{{- range $flag, $_ := ($config.etcd).flags -}}
  {{- if regexMatch (printf "^-*(etcd-)?(%s)$" (join "|" $ownFlags)) (lower $flag | replace "_" "-") -}}
    {{- $problems = append $problems (printf "config.etcd.flags.%s is a flag that e2d controls; remove it" $flag) -}}
  {{- end -}}
{{- end -}}

{{- range $value, $url := dict "backup.url" $v.backup.url "backup.secondary" $secondary "backup.restoreFrom" $v.backup.restoreFrom "standby.follow" $v.standby.follow "config.bundle.url" ($config.bundle).url -}}
  {{- if and $url (ne $url "off") -}}
    {{- with include "e2d.storeProblem" (list $ $url) }}{{ $problems = append $problems (print $value " " .) }}{{ end -}}
  {{- end -}}
{{- end -}}

{{- $snapshot := $config.snapshot | default dict -}}
{{- $cluster := $config.cluster | default dict -}}
{{- range $section, $values := dict "backup" $v.backup "config.cluster" $cluster "config.snapshot" $snapshot "config.bundle" $config.bundle -}}
  {{- range $key, $value := $values -}}
    {{- $millis := regexMatch "(?i)interval|timeout" $key | ternary $value "" | include "e2d.millis" | int64 -}}
    {{- if and $millis (or (lt $millis 100) (gt $millis (mul 8760 3600000))) -}}
      {{- $problems = append $problems (printf "%s.%s must be between 100ms and 8760h" $section $key) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- with $snapshot.deltaInterval -}}
  {{- $limit := toString $v.backup.interval | replace "auto" "1h1ms" | include "e2d.millis" | int64 -}}
  {{- if ge (include "e2d.millis" . | int64) $limit -}}
    {{- $problems = append $problems "config.snapshot.deltaInterval must be less than backup.interval, and at most 1h if that is auto" -}}
  {{- end -}}
{{- end -}}
{{- with $cluster.healthCheckTimeout -}}
  {{- if lt (include "e2d.millis" . | int64) (include "e2d.millis" $cluster.healthCheckInterval | int64) -}}
    {{- $problems = append $problems "config.cluster.healthCheckTimeout must not be less than config.cluster.healthCheckInterval" -}}
  {{- end -}}
{{- end -}}
{{- if and (eq (toString $snapshot.format) "e2d") (or $snapshot.compressEncrypted (eq (toString $snapshot.compression) "zstd")) -}}
  {{- $problems = append $problems "config.snapshot.format=e2d allows neither zstd nor compressEncrypted" -}}
{{- end -}}

{{- /* Only the node can check the name of the zone. */ -}}
{{- with ($config.etcd).maintenanceWindow -}}
  {{- $days := `((mon|tue|wed|thu|fri|sat|sun)[a-z]*[\s,.\p{Pd}]+)*` -}}
  {{- $time := `([01]?\d|2[0-3]):[0-5]\d` -}}
  {{- if not (regexMatch (printf `(?i)^%s%s\s*(\p{Pd}|\.\.)\s*(%s|24:00)(\s+\S+)?$` $days $time $time) (trim .)) -}}
    {{- $problems = append $problems "config.etcd.maintenanceWindow must be [DAYS] HH:MM-HH:MM [ZONE], such as Sat,Sun 02:00-04:00 Europe/Berlin" -}}
  {{- end -}}
{{- end -}}

{{- /* Helm merges the default requests into values that name only limits. */ -}}
{{- $resources := include "e2d.companion" . | empty | ternary $v.resources ($v.companion).resources | default dict -}}
{{- range $name, $limit := $resources.limits -}}
  {{- $request := get ($resources.requests | default dict) $name -}}
  {{- $most := include "e2d.amount" $limit | float64 -}}
  {{- if and $most (lt $most (include "e2d.amount" $request | float64)) -}}
    {{- $problems = append $problems (printf "resources.limits.%s is less than resources.requests.%s, which is %v; raise the limit or lower the request" $name $name $request) -}}
  {{- end -}}
{{- end -}}

{{- with include "e2d.backupKeyProblem" . }}{{ $problems = append $problems . }}{{ end -}}
{{- if include "e2d.companion" . -}}
  {{- $problems = concat $problems (include "e2d.companionProblems" . | fromYamlArray) -}}
{{- else -}}
  {{- if $company }}{{ $problems = concat $problems (include "e2d.companyProblems" . | fromYamlArray) }}{{ end -}}
  {{- with include "e2d.authorityProblem" . }}{{ $problems = append $problems . }}{{ end -}}
  {{- with include "e2d.sizeProblem" . }}{{ $problems = append $problems . }}{{ end -}}
  {{- with include "e2d.configProblem" . }}{{ $problems = append $problems . }}{{ end -}}
  {{- range include "e2d.bitnamiProblems" . | splitList "\n" -}}
    {{- with trim . }}{{ $problems = append $problems . }}{{ end -}}
  {{- end -}}
{{- end -}}

{{- with $problems }}{{ print "these values cannot work:\n- " (join "\n- " .) | fail }}{{ end -}}
