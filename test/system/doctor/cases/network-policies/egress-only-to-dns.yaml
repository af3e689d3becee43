source: https://github.com/ahmetb/kubernetes-network-policy-recipes/issues/111
symptom: A client times out on a Service in its namespace.
cause: Its egress policy allows only DNS.
objects:
  Deployment/redis: { container: { ports: [{ containerPort: 6379 }] } }
  Service/redis: { spec: { selector: { app: redis }, ports: [{ port: 6379 }] } }
  NetworkPolicy/no-external:
    {
      spec:
        {
          podSelector: { matchLabels: { app: foo } },
          policyTypes: [Egress],
          egress: [{ ports: [{ port: 53, protocol: UDP }, { port: 53 }] }],
        },
    }
  Deployment/foo:
    {
      container: { env: [{ name: REDIS_URL, value: "redis://redis:6379" }] },
      sim: { exit-code: "1", logs: "redis.exceptions.TimeoutError: Timeout connecting to server" },
    }
expect: [no-external, redis]
