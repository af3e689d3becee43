source: https://github.com/sonatype/nxrm3-ha-repository/issues/51
symptom: The replicas have no DNS names.
cause: The chart never creates the Service in serviceName.
objects:
  StatefulSet/repo:
    {
      spec: { serviceName: repo-peers, replicas: 3 },
      container: { env: [{ name: PEERS, value: "repo-0.repo-peers:7800,repo-1.repo-peers:7800" }] },
    }
expect: [repo-peers]
