{{- if not (include "e2d.companion" .) -}}
{{- $tls := include "e2d.url" . | hasPrefix "https" -}}
apiVersion: v1
kind: Pod
{{- /* With the labels of the members, the services and the discovery would take this pod for one. */}}
{{ include "e2d.metadata" (list . (print (include "e2d.name" .) "-test") (dict "app.kubernetes.io/name" "e2d-test")) }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- include "e2d.pod" . | nindent 2 }}
  containers:
    - name: test
      {{- include "e2d.container" . | nindent 6 }}
      command:
        - sh
        - -ec
        - |
          PATH=$PATH:/usr/lib/e2d/etcd
          {{- if and $tls (include "e2d.companyCa" .) }}
          export ETCDCTL_CACERT=/etc/e2d/pki/ca.crt ETCDCTL_CERT=/etc/e2d/pki/server.crt ETCDCTL_KEY=/etc/e2d/pki/server.key
          {{- else if $tls }}
          pki=$(mktemp -d)
          cp /etc/e2d/pki/ca.crt /etc/e2d/pki/ca.key "$pki"
          e2d certs init --dir "$pki" --hosts localhost --days 1 >"$pki/log" 2>&1 || { cat "$pki/log"; exit 1; }
          export ETCDCTL_CACERT="$pki/ca.crt" ETCDCTL_CERT="$pki/client.crt" ETCDCTL_KEY="$pki/client.key"
          {{- end }}
          key=/e2d-helm-test/$(date +%s)
          end=$(($(date +%s) + 240))
          # The pods may still be starting.
          patiently() {
            until etcdctl "$@" 2>/dev/null; do
              [ "$(date +%s)" -lt "$end" ] || { etcdctl "$@"; return; }
              sleep 1
            done
          }
          {{- if .Values.standby.follow }}
          patiently get "$key"
          echo "The cluster answers reads. A standby does not accept writes."
          {{- else }}
          patiently put "$key" written
          found=$(patiently get "$key" --print-value-only)
          patiently del "$key"
          test "$found" = written
          echo "A key was written, read and deleted."
          {{- end }}
      env:
        - {name: ETCDCTL_ENDPOINTS, value: {{ include "e2d.url" . | quote }}}
        - {name: ETCDCTL_DIAL_TIMEOUT, value: 10s}
        {{- if include "e2d.rootSecret" . }}
        - {name: ETCDCTL_USER, value: root}
        - name: ETCDCTL_PASSWORD
          valueFrom:
            secretKeyRef: {name: {{ include "e2d.rootSecret" . | quote }}, key: {{ quote .Values.auth.existingSecretKey }}}
        {{- end }}
      resources:
        requests: {cpu: 100m, memory: 256Mi}
        limits: {cpu: "1", memory: 256Mi}
      {{- if $tls }}
      volumeMounts:
        {{- include "e2d.pkiMount" . | nindent 8 }}
        - {name: tmp, mountPath: /tmp}
  volumes:
    {{- include "e2d.pkiVolume" . | nindent 4 }}
    - name: tmp
      emptyDir: {medium: Memory}
      {{- end }}
{{- end }}
