source: https://kubernetes.io/docs/tasks/configure-pod-container/configure-pod-configmap/
symptom: A container exits at startup with a KeyError.
cause: The application reads DATABASE_URL, but the ConfigMap in envFrom has the key DATABASE_URI.
objects:
  ConfigMap/settings: { data: { DATABASE_URI: "postgres://db" } }
  Deployment/api:
    container: { envFrom: [{ configMapRef: { name: settings } }] }
    sim: { exit-code: "1", logs: "KeyError: 'DATABASE_URL'" }
expect: ["no variable DATABASE_URL, but it sets DATABASE_URI"]
