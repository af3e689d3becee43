source: https://github.com/kcp-dev/kcp-glbc/issues/469
symptom: A deleted Ingress stays.
cause: Its finalizer is never removed. Its backend is gone already.
objects:
  Ingress/site:
    {
      metadata: { finalizers: [kuadrant.dev/cascade-cleanup] },
      spec: { defaultBackend: { service: { name: site, port: { number: 80 } } } },
    }
steps:
  - Ingress/site: delete
expect: [cascade-cleanup]
