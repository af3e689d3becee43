source: https://github.com/kubernetes-sigs/gateway-api/pull/1591
symptom: A route responds with 500.
cause: Only its condition shows that the controller does not know the backend's kind.
objects:
  GatewayClass/$NS: { spec: { controllerName: example.com/gateway } }
  Gateway/edge: { spec: { gatewayClassName: $NS, listeners: [{ name: web, port: 80, protocol: HTTP }] } }
  HTTPRoute/site:
    spec: { parentRefs: [{ name: edge }], rules: [{ backendRefs: [{ group: example.com, kind: Bucket, name: files }] }] }
    status: { parents: [{ parentRef: { name: edge }, conditions: [{ type: ResolvedRefs, status: "False", reason: InvalidKind }] }] }
expect: [site, InvalidKind]
