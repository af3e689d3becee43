apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-tracker-env
data:
  LEDGER_URL: https://{{ include "parcels.host" (list . "ledger") }}:2379
  LEDGER_PREFIX: /shipments/
  LEDGER_TLS_DIR: /run/ledger-tls
  MEMCACHED_SERVICE: {{ .Release.Name }}-cache
  QUOTE_TTL_SECONDS: "2"
  AUDIT_LOG: /var/log/tracker/lookups.log
  SHIPMENTS_FILE: /etc/tracker/shipments.json
  TARIFF_FILE: /etc/tracker/tariffs.ini
  CURRENCY: {{ .Values.tracker.currency }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-reference-data
data:
  tariffs.ini: |
    {{- range $zone, $price := .Values.tracker.tariffs }}
    {{ $zone }} = {{ $price }}
    {{- end }}
  shipments.json: |
    {
      "PK1001": { "status": "in transit", "depot": "Rotterdam" },
      "PK1002": { "status": "delivered", "depot": "Lyon" }
    }
