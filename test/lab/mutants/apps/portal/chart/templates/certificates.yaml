apiVersion: cert-manager.io/v1
kind: Issuer
metadata: { name: selfsigned }
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: { name: portal-root }
spec:
  isCA: true
  commonName: portal-root
  secretName: portal-root-key
  privateKey: { algorithm: ECDSA, size: 256 }
  issuerRef: { name: selfsigned, kind: Issuer }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: { name: portal-ca }
spec:
  ca: { secretName: portal-root-key }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: { name: accounts-server }
spec:
  dnsNames: ["portal-accounts.{{ .Release.Namespace }}.svc"]
  secretName: accounts-tls
  usages: [server auth, digital signature]
  privateKey: { algorithm: ECDSA }
  issuerRef: { name: portal-ca, kind: Issuer, group: cert-manager.io }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: { name: gateway-client }
spec:
  commonName: gateway
  secretName: gateway-tls
  usages: [client auth, digital signature]
  privateKey: { algorithm: ECDSA }
  issuerRef: { name: portal-ca }
