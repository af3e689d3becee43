apiVersion: cert-manager.io/v1
kind: ClusterIssuer
metadata:
  name: {{ .Release.Namespace }}-bootstrap
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ .Release.Name }}-authority
spec:
  isCA: true
  commonName: Logistics internal CA
  duration: 43800h
  secretName: {{ .Release.Name }}-authority-keypair
  privateKey:
    algorithm: ECDSA
  issuerRef:
    kind: ClusterIssuer
    name: {{ .Release.Namespace }}-bootstrap
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ .Release.Name }}-internal
spec:
  ca:
    secretName: {{ .Release.Name }}-authority-keypair
