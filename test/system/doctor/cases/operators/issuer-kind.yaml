source: https://cert-manager.io/docs/troubleshooting/
symptom: A pod waits for its TLS Secret.
cause: The Certificate refers to an Issuer, but the object is a ClusterIssuer.
objects:
  ClusterIssuer/$NS-ca: { status: { conditions: [{ type: Ready, status: "True" }] } }
  Certificate/web:
    spec: { secretName: web-tls, issuerRef: { name: $NS-ca } }
    status: { conditions: [{ type: Ready, status: "False", reason: DoesNotExist, message: Secret does not exist }] }
  Deployment/web:
    container: { volumeMounts: [{ name: tls, mountPath: /tls }] }
    pod: { volumes: [{ name: tls, secret: { secretName: web-tls } }] }
expect: ["^Certificate", "spec.issuerRef", "but ClusterIssuer", "/spec/issuerRef/kind"]
