source: https://github.com/cilium/cilium/pull/21749
symptom: A host responds with 404.
cause: The route's hostname is outside the listener's wildcard.
objects:
  GatewayClass/$NS: { spec: { controllerName: example.com/gateway } }
  Gateway/edge: { spec: { gatewayClassName: $NS, listeners: [{ name: web, port: 80, protocol: HTTP, hostname: "*.wildcard.io" }] } }
  HTTPRoute/site: { spec: { parentRefs: [{ name: edge }], hostnames: [wildcard.io] } }
expect: ['\*\.wildcard\.io', hostname]
