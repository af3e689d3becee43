source: https://github.com/aws/aws-application-networking-k8s/issues/94
symptom: A route's backend has no endpoints.
cause: It is an idle canary with weight 0.
objects:
  Deployment/primary: {}
  Deployment/canary: { spec: { replicas: 0 } }
  Service/primary: { spec: { selector: { app: primary }, ports: [{ port: 80 }] } }
  Service/canary: { spec: { selector: { app: canary }, ports: [{ port: 80 }] } }
  GatewayClass/$NS: { spec: { controllerName: example.com/gateway } }
  Gateway/edge: { spec: { gatewayClassName: $NS, listeners: [{ name: web, port: 80, protocol: HTTP }] } }
  HTTPRoute/site:
    {
      spec:
        {
          parentRefs: [{ name: edge }],
          rules: [{ backendRefs: [{ name: primary, port: 80, weight: 100 }, { name: canary, port: 80, weight: 0 }] }],
        },
    }
expect: healthy
