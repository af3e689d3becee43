source: https://github.com/theepicsaxguy/homelab/pull/463
symptom: A host responds with 404.
cause: sectionName names no listener.
objects:
  GatewayClass/$NS: { spec: { controllerName: example.com/gateway } }
  Gateway/edge: { spec: { gatewayClassName: $NS, listeners: [{ name: web, port: 80, protocol: HTTP }] } }
  HTTPRoute/site: { spec: { parentRefs: [{ name: edge, sectionName: web-gateway }] } }
expect: [web-gateway, sectionName]
