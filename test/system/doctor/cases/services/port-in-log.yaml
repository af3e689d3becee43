source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-service/
symptom: A Service refuses connections.
cause: The pod declares no port, and only its log shows that targetPort is wrong.
objects:
  Deployment/hostnames: { sim: { logs: "2024/05/01 10:15:30 Serving on port 9376." } }
  Service/hostnames: { spec: { selector: { app: hostnames }, ports: [{ port: 80 }] } }
expect: ["9376", port 80]
