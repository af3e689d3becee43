source: https://github.com/SREGym/SREGym/issues/803
symptom: Calls from other nodes hang.
cause: internalTrafficPolicy is Local, and one node has the only pod.
objects:
  Deployment/advice: { container: { ports: [{ containerPort: 8080 }] } }
  Service/advice: { spec: { internalTrafficPolicy: Local, selector: { app: advice }, ports: [{ port: 8080 }] } }
  DaemonSet/front: { container: { env: [{ name: ADVICE_ADDR, value: "advice:8080" }] } }
expect: [internalTrafficPolicy]
