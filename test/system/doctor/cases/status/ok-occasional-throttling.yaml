source: https://github.com/kubernetes-sigs/aws-load-balancer-controller
symptom: A Service gets a warning about once an hour.
cause: The cloud throttles a request, and the retry succeeds.
objects:
  Deployment/web: { container: { ports: [{ containerPort: 80 }] } }
  Service/web: { spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  Event/web.faileddeploymodel:
    involvedObject: { apiVersion: v1, kind: Service, namespace: $NS, name: web }
    type: Warning
    reason: FailedDeployModel
    message: "Throttling: Rate exceeded"
    count: 70
    firstTimestamp: $AGO(4000)
    lastTimestamp: $AGO(1)
expect: healthy
