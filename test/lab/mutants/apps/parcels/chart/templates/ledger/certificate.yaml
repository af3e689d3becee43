apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ .Release.Name }}-ledger
spec:
  secretName: {{ .Release.Name }}-ledger-cert
  dnsNames:
    - {{ include "parcels.host" (list . "ledger") }}
  # The JSON gateway of etcd connects to its own server with this certificate.
  ipAddresses:
    - 127.0.0.1
  usages: [digital signature, server auth, client auth]
  duration: 2160h
  renewBefore: 360h
  privateKey:
    algorithm: ECDSA
  issuerRef:
    name: {{ .Release.Name }}-internal
