source: https://github.com/kubernetes-sigs/gateway-api/pull/1516
symptom: A route has no Gateway.
cause: Its parent is a Service in a mesh.
objects:
  Deployment/web: {}
  Service/web: { spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  HTTPRoute/web: { spec: { parentRefs: [{ group: "", kind: Service, name: web }], rules: [{ backendRefs: [{ name: web, port: 80 }] }] } }
expect: healthy
