source: https://github.com/kubernetes/kubernetes/issues/27973
symptom: A client of the API exits because its token file is missing.
cause: The token is not mounted. In this variant, the ServiceAccount turns it off.
objects:
  ServiceAccount/agent: { automountServiceAccountToken: false }
  Deployment/agent:
    pod: { serviceAccountName: agent }
    sim: { exit-code: "1", logs: "open /var/run/secrets/kubernetes.io/serviceaccount/token: no such file or directory" }
expect: [automountServiceAccountToken, ServiceAccount]
