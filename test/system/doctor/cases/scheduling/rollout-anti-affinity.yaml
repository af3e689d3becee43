source: https://github.com/kubernetes/kubernetes/issues/116891
symptom: A rollout never starts.
cause: Every node has an old pod, and the strategy removes none first.
objects:
  Deployment/web:
    {
      spec: { replicas: 2 },
      pod:
        {
          affinity:
            {
              podAntiAffinity:
                {
                  requiredDuringSchedulingIgnoredDuringExecution:
                    [{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: web } } }],
                },
            },
        },
    }
steps:
  - Deployment/web:
      {
        spec: { replicas: 2 },
        container: { image: "web:2" },
        pod:
          {
            affinity:
              {
                podAntiAffinity:
                  {
                    requiredDuringSchedulingIgnoredDuringExecution:
                      [{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: web } } }],
                  },
              },
          },
      }
expect: [maxUnavailable|Recreate]
