source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-service/
symptom: A client times out although the Service has endpoints.
cause: It calls the container's port instead of the Service's port.
objects:
  Deployment/hostnames: { container: { ports: [{ containerPort: 9376 }] } }
  Service/hostnames: { spec: { selector: { app: hostnames }, ports: [{ port: 80, targetPort: 9376 }] } }
  Deployment/front:
    {
      container: { env: [{ name: BACKEND_URL, value: "http://hostnames:9376" }] },
      sim: { logs: 'Get "http://hostnames:9376/": context deadline exceeded' },
    }
expect: ["9376", '\b80\b']
