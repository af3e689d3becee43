source: https://github.com/kubernetes/website/pull/39777
symptom: Only one replica for each node is scheduled.
cause: minDomains is above the number of nodes.
objects:
  Deployment/site:
    spec: { replicas: 5 }
    pod:
      {
        topologySpreadConstraints:
          [
            {
              maxSkew: 1,
              minDomains: 5,
              topologyKey: kubernetes.io/hostname,
              whenUnsatisfiable: DoNotSchedule,
              labelSelector: { matchLabels: { app: site } },
            },
          ],
      }
expect: [minDomains]
