source: https://github.com/kubernetes-sigs/kind/issues/1152
symptom: The name of a Service does not resolve.
cause: Its externalName is an IP address.
objects:
  Service/backend: { spec: { type: ExternalName, externalName: 10.132.32.158 } }
expect: [externalName, IP address]
