source: https://cert-manager.io/docs/troubleshooting/
symptom: A pod waits for its TLS Secret.
cause: No controller has processed the Certificate that should create the Secret.
objects:
  Certificate/web: { spec: { secretName: web-tls } }
  Deployment/web:
    container: { volumeMounts: [{ name: tls, mountPath: /tls }] }
    pod: { volumes: [{ name: tls, secret: { secretName: web-tls } }] }
expect: ["^Secret .*/web-tls does not exist: Certificate", "Do not create the Secret by hand"]
