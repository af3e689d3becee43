source: https://github.com/aws-samples/custom-scheduler-eks/issues/8
symptom: A pod never becomes ready.
cause: Its bind address is 127.0.0.1, which the kubelet cannot reach.
objects:
  Deployment/scheduler:
    {
      container: { args: [--bind-address=127.0.0.1], readinessProbe: { httpGet: { port: 10259, path: /healthz } } },
      sim: { ready-after: 24h, logs: "I0918 secure_serving.go:213] Serving securely on 127.0.0.1:10259" },
    }
expect: [127.0.0.1, 0.0.0.0]
