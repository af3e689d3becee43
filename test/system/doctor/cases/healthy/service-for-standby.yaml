source: https://github.com/reactive-tech/kubegres/issues/120
symptom: The Service for replicas has no endpoints.
cause: The database runs with a primary only.
objects:
  StatefulSet/pg: { labels: { app: pg, replicationRole: primary }, spec: { serviceName: pg } }
  Service/pg: { spec: { clusterIP: None, selector: { app: pg, replicationRole: primary }, ports: [{ port: 5432 }] } }
  Service/pg-replica: { spec: { clusterIP: None, selector: { app: pg, replicationRole: replica }, ports: [{ port: 5432 }] } }
expect: healthy
