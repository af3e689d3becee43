apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ .Release.Name }}-edge
spec:
  secretName: {{ .Release.Name }}-edge-cert
  dnsNames:
    - {{ .Release.Name }}-edge
    - {{ include "parcels.host" (list . "edge") }}
  duration: 2160h
  renewBefore: 360h
  privateKey:
    algorithm: ECDSA
  issuerRef:
    name: {{ .Release.Name }}-internal
