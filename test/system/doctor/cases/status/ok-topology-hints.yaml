source: https://kubernetes.io/docs/concepts/services-networking/topology-aware-routing/
symptom: A Service keeps getting a warning.
cause: It is too small for hints, so traffic goes to every zone.
objects:
  Deployment/web: { container: { ports: [{ containerPort: 80 }] } }
  Service/web: { spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  Event/web.topologyawarehintsdisabled:
    involvedObject: { apiVersion: v1, kind: Service, namespace: $NS, name: web }
    type: Warning
    reason: TopologyAwareHintsDisabled
    message: "Insufficient number of endpoints"
    count: 40
    firstTimestamp: $AGO(60)
    lastTimestamp: $AGO(1)
expect: healthy
