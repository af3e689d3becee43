source: https://kubernetes.io/docs/tasks/administer-cluster/dns-debugging-resolution/
symptom: A client cannot resolve its database.
cause: It uses the short name of a Service in another namespace.
objects:
  Namespace/$NS-data: {}
  Deployment/$NS-data/orders-db: { container: { ports: [{ containerPort: 5432 }] } }
  Service/$NS-data/orders-db: { spec: { selector: { app: orders-db }, ports: [{ port: 5432 }] } }
  Deployment/api:
    {
      container: { env: [{ name: DB_HOST, value: orders-db }] },
      sim:
        {
          exit-code: "1",
          logs: "Error: getaddrinfo ENOTFOUND orders-db\n    at GetAddrInfoReqWrap.onlookup [as oncomplete] (node:dns:107:26)\nNode.js v20.11.0",
        },
    }
expect: ['orders-db\.$NS-data']
