source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-service/
symptom: A running client cannot resolve a name.
cause: The Deployment was never exposed by a Service.
objects:
  Deployment/hostnames: { container: { ports: [{ containerPort: 9376 }] } }
  Deployment/client:
    {
      container: { command: [sh, -c, "while true; do wget -O- hostnames; sleep 5; done"] },
      sim: { logs: "wget: unable to resolve host address 'hostnames'" },
    }
expect: [Service, hostnames]
