source: https://github.com/kumahq/kuma/issues/18014
symptom: A route responds with 500.
cause: No ReferenceGrant matches. In this variant, the grant is in the route's namespace.
objects:
  Namespace/$NS-back: {}
  GatewayClass/$NS: { spec: { controllerName: example.com/gateway } }
  Gateway/edge: { spec: { gatewayClassName: $NS, listeners: [{ name: web, port: 80, protocol: HTTP }] } }
  Deployment/$NS-back/api: {}
  Service/$NS-back/api: { spec: { selector: { app: api }, ports: [{ port: 80 }] } }
  ReferenceGrant/routes:
    { spec: { from: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: $NS }], to: [{ group: "", kind: Service }] } }
  HTTPRoute/site: { spec: { parentRefs: [{ name: edge }], rules: [{ backendRefs: [{ name: api, namespace: $NS-back, port: 80 }] }] } }
expect: [ReferenceGrant, $NS-back]
