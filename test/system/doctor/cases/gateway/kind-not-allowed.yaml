source: https://github.com/agentgateway/agentgateway/pull/1870
symptom: An HTTPRoute gets no traffic.
cause: The listener allows only GRPCRoutes.
objects:
  GatewayClass/$NS: { spec: { controllerName: example.com/gateway } }
  Gateway/edge:
    {
      spec:
        { gatewayClassName: $NS, listeners: [{ name: web, port: 80, protocol: HTTP, allowedRoutes: { kinds: [{ kind: GRPCRoute }] } }] },
    }
  HTTPRoute/site: { spec: { parentRefs: [{ name: edge }] } }
expect: [kinds|GRPCRoute]
