source: https://github.com/istio/istio/issues/42377
symptom: A Service has internalTrafficPolicy Local.
cause: Nothing is wrong, because every node has a pod.
objects:
  DaemonSet/agent: { container: { ports: [{ containerPort: 4317 }] } }
  Service/agent: { spec: { internalTrafficPolicy: Local, selector: { app: agent }, ports: [{ port: 4317 }] } }
  Deployment/app: { container: { env: [{ name: AGENT_ADDR, value: "agent:4317" }] } }
expect: healthy
