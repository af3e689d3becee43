source: https://github.com/1Password/connect/issues/62
symptom: A Secret's value ends in a newline.
cause: It is a JSON document.
objects:
  Secret/credentials: { stringData: { file: "{}\n" } }
  Deployment/connect: { container: { env: [{ name: SESSION, valueFrom: { secretKeyRef: { name: credentials, key: file } } }] } }
expect: healthy
