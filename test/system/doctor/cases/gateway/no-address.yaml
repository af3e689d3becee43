source: https://github.com/kubernetes-sigs/gateway-api/pull/193
symptom: A Gateway serves nothing.
cause: Only its Programmed condition shows that it has no address.
objects:
  GatewayClass/$NS: { spec: { controllerName: example.com/gateway } }
  Gateway/edge:
    spec: { gatewayClassName: $NS, listeners: [{ name: web, port: 80, protocol: HTTP }] }
    status: { conditions: [{ type: Accepted, status: "True" }, { type: Programmed, status: "False", reason: AddressNotAssigned }] }
expect: [edge, AddressNotAssigned]
