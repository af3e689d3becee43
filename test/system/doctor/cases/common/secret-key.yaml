source: https://github.com/temporalio/helm-charts/issues/268
symptom: A pod stays in CreateContainerConfigError.
cause: The chart reads the key password, and the database's Secret has the key postgresql-password.
objects:
  Secret/db-credentials: { data: { postgresql-password: ZXhhbXBsZQ== } }
  Deployment/worker:
    container: { env: [{ name: STORE_PWD, valueFrom: { secretKeyRef: { name: db-credentials, key: password } } }] }
expect: [db-credentials, '(?<![-\w])password\b', postgresql-password]
