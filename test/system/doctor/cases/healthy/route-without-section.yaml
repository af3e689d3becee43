source: https://github.com/nginx/nginx-gateway-fabric/issues/479
symptom: One listener does not accept a route.
cause: Another listener does, which is enough.
objects:
  GatewayClass/$NS: { spec: { controllerName: example.com/gateway }, status: { conditions: [{ type: Accepted, status: "True" }] } }
  Gateway/edge:
    spec:
      {
        gatewayClassName: $NS,
        listeners:
          [
            { name: a, port: 80, protocol: HTTP, hostname: a.example.org },
            { name: b, port: 80, protocol: HTTP, hostname: "*.example.com" },
          ],
      }
    status: { conditions: [{ type: Programmed, status: "True" }] }
  HTTPRoute/site: { spec: { hostnames: [shop.example.com], parentRefs: [{ name: edge }] } }
expect: healthy
