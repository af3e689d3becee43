source: https://github.com/kubernetes/kubernetes/issues/79732
symptom: A Service without a selector refuses connections although its Endpoints exist.
cause: Its port has a name, and the port of the Endpoints has none.
objects:
  Service/pg: { spec: { ports: [{ name: sql, port: 5432 }] } }
  Endpoints/pg: { subsets: [{ addresses: [{ ip: 192.0.2.1 }], ports: [{ port: 5432 }] }] }
expect: [sql, same name]
