source: https://github.com/kubernetes-sigs/gateway-api/pull/193
symptom: One port of a Gateway serves nothing.
cause: Only a listener's condition shows that two protocols share the port.
objects:
  GatewayClass/$NS: { spec: { controllerName: example.com/gateway } }
  Gateway/edge:
    spec: { gatewayClassName: $NS, listeners: [{ name: web, port: 80, protocol: HTTP }, { name: raw, port: 80, protocol: TCP }] }
    status: { listeners: [{ name: raw, conditions: [{ type: Conflicted, status: "True", reason: ProtocolConflict }] }] }
expect: [listener raw, ProtocolConflict]
