apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-uptime
data:
  check.sh: |
    while true; do
      curl --silent --fail --max-time 3 --cacert /trust/ca.crt \
        --write-out '%{onerror}%{stderr}check failed: %{url}: curl: (%{exitcode}) %{errormsg}\n' \
        {{- range .Values.uptime.paths }}
        "$BASE_URL{{ . }}" \
        {{- end }}
        >/dev/null
      sleep 2
    done
