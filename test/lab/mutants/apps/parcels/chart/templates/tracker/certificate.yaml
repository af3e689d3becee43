apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ .Release.Name }}-tracker
spec:
  secretName: {{ .Release.Name }}-tracker-cert
  commonName: tracker
  usages: [digital signature, client auth]
  duration: 2160h
  renewBefore: 360h
  privateKey:
    algorithm: ECDSA
  issuerRef:
    name: {{ .Release.Name }}-internal
