source: https://github.com/kubernetes-sigs/gateway-api/pull/780
symptom: A Gateway gets no address.
cause: No controller has accepted its GatewayClass.
objects:
  GatewayClass/$NS:
    spec: { controllerName: example.com/gatway }
    status: { conditions: [{ type: Accepted, status: Unknown, reason: Pending, message: Waiting for controller }] }
  Gateway/edge:
    spec: { gatewayClassName: $NS, listeners: [{ name: web, port: 80, protocol: HTTP }] }
    status: { conditions: [{ type: Programmed, status: Unknown, reason: Pending, message: Waiting for controller }] }
  HTTPRoute/site: { spec: { parentRefs: [{ name: edge }] } }
expect: [GatewayClass, example.com/gatway]
