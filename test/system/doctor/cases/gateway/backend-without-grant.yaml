source: https://github.com/kubernetes-sigs/gateway-api/pull/1591
symptom: A route responds with 500.
cause: Its backend is in another namespace, which has no ReferenceGrant.
objects:
  Namespace/$NS-web: {}
  Deployment/$NS-web/web: {}
  Service/$NS-web/web: { spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  GatewayClass/$NS: { spec: { controllerName: example.com/gateway } }
  Gateway/edge: { spec: { gatewayClassName: $NS, listeners: [{ name: web, port: 80, protocol: HTTP }] } }
  HTTPRoute/site: { spec: { parentRefs: [{ name: edge }], rules: [{ backendRefs: [{ name: web, namespace: $NS-web, port: 80 }] }] } }
expect: [ReferenceGrant, $NS-web]
