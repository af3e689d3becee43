apiVersion: v1
kind: ConfigMap
metadata: { name: dep-lb-cfg }
data:
  haproxy.cfg: |
    {{- .Files.Get "files/haproxy.cfg" | nindent 4 }}
---
apiVersion: v1
kind: ConfigMap
metadata: { name: dep-boardd-env }
data:
  TERMINAL: {{ .Values.terminal }}
  KV_ADDR: dep-kv
  KV_PORT: "6379"
  BOARD_TTL: "5"
  TIMETABLE: /run/board/timetable.txt
---
apiVersion: v1
kind: ConfigMap
metadata: { name: dep-content }
data:
  sailings.txt: |
    12:40 Old Lighthouse
    07:15 Gull Island
  notice.txt: Boarding closes five minutes before departure.
---
apiVersion: v1
kind: Secret
metadata: { name: dep-kv-auth }
stringData:
  requirepass: {{ .Values.kvPassword }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: { name: dep-local }
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: { name: dep-site }
spec:
  secretName: dep-site-pem
  commonName: dep-lb
  dnsNames: [dep-lb]
  privateKey: { algorithm: ECDSA }
  issuerRef: { name: dep-local }
