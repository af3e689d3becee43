source: https://github.com/sentry-kubernetes/charts/issues/2038
symptom: A database stays in ImagePullBackOff after its node is replaced.
cause: The registry no longer has the image tag that the chart pins.
objects:
  Service/db: { spec: { clusterIP: None, selector: { app: db }, ports: [{ port: 5432 }] } }
  StatefulSet/db:
    spec: { serviceName: db }
    container: { image: "docker.io/bitnami/postgresql:15.3.0-debian-11-r0", ports: [{ containerPort: 5432 }] }
    sim:
      image-pull-error: 'rpc error: code = NotFound desc = failed to pull and unpack image "docker.io/bitnami/postgresql:15.3.0-debian-11-r0": failed to resolve reference "docker.io/bitnami/postgresql:15.3.0-debian-11-r0": docker.io/bitnami/postgresql:15.3.0-debian-11-r0: not found'
expect: ['15\.3\.0-debian-11-r0', '\b[Tt]ags?\b|not exist|no such|not have|has no|missing|removed']
