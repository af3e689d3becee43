source: https://kubernetes.io/docs/concepts/services-networking/dns-pod-service/
symptom: A ready pod keeps getting a warning.
cause: Its node has four name servers.
objects:
  Pod/agent: {}
  Event/agent.dnsconfigforming:
    involvedObject: { apiVersion: v1, kind: Pod, namespace: $NS, name: agent }
    type: Warning
    reason: DNSConfigForming
    message: "Nameserver limits were exceeded"
    count: 40
    firstTimestamp: $AGO(60)
    lastTimestamp: $AGO(1)
expect: healthy
