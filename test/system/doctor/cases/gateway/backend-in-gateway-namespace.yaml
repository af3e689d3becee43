source: https://github.com/ngrok/ngrok-operator/pull/356
symptom: A route's backend is not found.
cause: A backendRef defaults to the route's namespace. In this variant, the Service is next to the Gateway.
objects:
  Namespace/$NS-edge: {}
  GatewayClass/$NS: { spec: { controllerName: example.com/gateway } }
  Gateway/$NS-edge/edge:
    { spec: { gatewayClassName: $NS, listeners: [{ name: web, port: 80, protocol: HTTP, allowedRoutes: { namespaces: { from: All } } }] } }
  Deployment/$NS-edge/ledger: {}
  Service/$NS-edge/ledger: { spec: { selector: { app: ledger }, ports: [{ port: 80 }] } }
  HTTPRoute/site: { spec: { parentRefs: [{ name: edge, namespace: $NS-edge }], rules: [{ backendRefs: [{ name: ledger, port: 80 }] }] } }
expect: [ledger, $NS-edge]
