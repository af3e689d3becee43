source: https://github.com/zimmertr/Kubernetes-Manifests/pull/498
symptom: Replicas stay Pending although the workers have room.
cause: The spread constraint counts a tainted node as an empty domain.
nodes: [{ name: a }, { name: b }, { name: c, taints: [{ key: dedicated, effect: NoSchedule }] }]
objects:
  Deployment/site:
    spec: { replicas: 4 }
    pod:
      {
        topologySpreadConstraints:
          [
            {
              maxSkew: 1,
              topologyKey: kubernetes.io/hostname,
              whenUnsatisfiable: DoNotSchedule,
              labelSelector: { matchLabels: { app: site } },
            },
          ],
      }
expect: [nodeTaintsPolicy]
