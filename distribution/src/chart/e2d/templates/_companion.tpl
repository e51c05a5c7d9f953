{{/* Who runs the etcd that the release looks after. This is empty if the release runs its own. */}}
{{- define "e2d.companion" -}}
{{ (.Values.companion).of | default "" }}
{{- end -}}

{{/* The host paths that a companion needs for etcd, by volume name. None of them holds a key of Kubernetes. */}}
{{- define "e2d.companionPlaces" -}}
{{- $companion := .Values.companion -}}
{{- $server := printf "/var/lib/rancher/%s/server" $companion.of -}}
{{- $places := dict "etcd-pki" (print $server "/tls/etcd") "etcd-data" (print $server "/db/etcd") -}}
{{- if eq $companion.of "kubeadm" -}}
  {{- $pki := $companion.certificatesDir | default "/etc/kubernetes/pki" | clean -}}
  {{- $places = dict "etcd-pki" (print $pki "/etcd") "etcd-data" "/var/lib/etcd" "manifests" "/etc/kubernetes/manifests" -}}
{{- else if eq $companion.of "kubespray" -}}
  {{- $places = dict "etcd-pki" "/etc/ssl/etcd/ssl" "etcd-data" "/var/lib/etcd" "etcd-env" "/etc/etcd.env" -}}
{{- end -}}
{{- with $companion.etcdDataDir }}{{ $_ := set $places "etcd-data" . }}{{ end -}}
{{ omit $places (eq (get $places "etcd-data") "off" | ternary "etcd-data" "") | toYaml }}
{{- end -}}

{{/*
All host paths of a companion, by volume name. Saved files are mounted through their directories, because the mount of a file
keeps the old content when the file is replaced by a rename. "dir" returns a path that ends in a slash without that slash.
*/}}
{{- define "e2d.companionMounts" -}}
{{- $companion := .Values.companion -}}
{{- $mounts := include "e2d.companionPlaces" . | fromYaml -}}
{{- if $companion.saveFiles -}}
  {{- $dirs := list "/etc/kubernetes" -}}
  {{- if has $companion.of (list "k3s" "rke2") -}}
    {{- $dirs = list (print "/etc/rancher/" $companion.of) (printf "/var/lib/rancher/%s/server" $companion.of) -}}
  {{- end -}}
  {{- with $companion.certificatesDir }}{{ $dirs = append $dirs (clean .) }}{{ end -}}
  {{- range $companion.extraPaths }}{{ $dirs = append $dirs (dir .) }}{{ end -}}
  {{- range $index, $dir := sortAlpha $dirs -}}
    {{- $covered := false -}}
    {{- range $mounts }}{{ $covered = or $covered (hasPrefix (print . "/") (print $dir "/")) }}{{ end -}}
    {{- if not $covered }}{{ $_ := set $mounts (print "saved-" $index) $dir }}{{ end -}}
  {{- end -}}
{{- end -}}
{{ toYaml $mounts }}
{{- end -}}

{{/* This is empty unless a mount at the given directory would hide or collide with files that the container needs. */}}
{{- define "e2d.hidesContainer" -}}
{{- $parents := "|etc|opt|tmp|run|var(/lib|/run)?|usr|(usr/)?(s?bin|lib|lib64)" -}}
{{- $trees := "proc|sys|dev|backups|opt/java|(etc|usr/lib|var/lib)/e2d" -}}
{{- if regexMatch (printf "^/(%s|(%s)(/.*)?)$" $parents $trees) . }}true{{ end -}}
{{- end -}}

{{/* The pods are on the machine's network, so their port is open to others only if Prometheus needs it. */}}
{{- define "e2d.companionConfig" -}}
companion:
  of: {{ .Values.companion.of }}
  etcdDataDir: {{ get (include "e2d.companionPlaces" . | fromYaml) "etcd-data" | default "off" | quote }}
listen:
  web: {{ .Values.metrics.serviceMonitor.enabled | ternary "0.0.0.0" "127.0.0.1" }}:7981
{{- if .Values.tls.existingSecret }}
tls: {caCert: /etc/e2d/pki/ca.crt, caKey: /etc/e2d/pki/ca.key}
{{- end }}
{{- end -}}

{{/* Lists what cannot work in a companion. */}}
{{- define "e2d.companionProblems" -}}
{{- $v := .Values -}}
{{- $config := $v.config | default dict -}}
{{- $problems := list -}}
{{- range $name, $given := dict
      "size" (ne (int $v.size) 3) "storage" (or $v.storage.className (ne $v.storage.size "10Gi"))
      "antiAffinity" (ne $v.antiAffinity "required") "topologySpreadConstraints" $v.topologySpreadConstraints
      "tls.certManager.enabled" $v.tls.certManager.enabled "tls.plainClients" $v.tls.plainClients
      "a company CA in tls" (include "e2d.companyCa" .)
      "tls.serverNames" $v.tls.serverNames "tls.clients" (without ($v.tls.clients | default list) "client")
      "auth" (include "e2d.rootSecret" .) "standby.follow" $v.standby.follow "bitnami.enabled" $v.bitnami.enabled
      "service" (or $v.service.name $v.service.annotations (ne $v.service.type "ClusterIP") (ne (int $v.service.port) 2379))
      "networkPolicy.enabled" $v.networkPolicy.enabled "backup.restoreFrom" $v.backup.restoreFrom
      "config.cluster" $config.cluster "config.discovery" $config.discovery "config.bundle" $config.bundle
      "config.tls.clients" ($config.tls).clients -}}
  {{- if $given }}{{ $problems = append $problems (print $name " is only for a release that runs etcd; remove it, or companion.of") }}{{ end -}}
{{- end -}}
{{- if and $v.resources (ne (toJson $v.resources) `{"requests":{"cpu":"250m","memory":"1Gi"}}`) -}}
  {{- $problems = append $problems "resources is only for a release that runs etcd; use the value companion.resources instead" -}}
{{- end -}}
{{- range $need, $given := dict
      "backup.encryption needs tls.existingSecret or backup.keySecret" (and $v.backup.encryption (not $v.backup.keySecret))
      "config.listen.page needs tls.existingSecret" ($config.listen).page -}}
  {{- if and $given (not $v.tls.existingSecret) -}}
    {{- $problems = append $problems (print $need " in a companion, because a CA that is stored only in this cluster would be lost with it") -}}
  {{- end -}}
{{- end -}}
{{- range $v.companion.extraPaths -}}
  {{- if include "e2d.hidesContainer" (dir .) -}}
    {{- $problems = append $problems (printf "companion.extraPaths: %s would mount %s over the container's own files; end the path of a directory with /, or move the file to a directory of its own" . (dir .)) -}}
  {{- end -}}
{{- end -}}
{{- $former := include "e2d.name" (dict "Values" (omit $v "companion") "Release" .Release "Chart" .Chart) -}}
{{- if include "e2d.owns" (list . (lookup "apps/v1" "StatefulSet" .Release.Namespace $former)) -}}
  {{- $problems = append $problems (print "companion.of would delete the etcd cluster " $former "; install the companion as another release") -}}
{{- end -}}
{{ toYaml $problems }}
{{- end -}}
