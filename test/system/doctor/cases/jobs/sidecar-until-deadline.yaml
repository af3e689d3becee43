source: https://github.com/zitadel/zitadel-charts/issues/344
symptom: A Job fails although its work succeeded.
cause: A proxy container keeps running until the deadline.
objects:
  Job/init:
    {
      spec: { activeDeadlineSeconds: 300 },
      pod: { containers: [{ name: init, image: zitadel }, { name: cloud-sql-proxy, image: cloud-sql-proxy }] },
      sim: { cloud-sql-proxy.exit-after: 24h },
    }
expect: [cloud-sql-proxy]
