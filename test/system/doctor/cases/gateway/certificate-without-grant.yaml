source: https://github.com/envoyproxy/gateway/issues/538
symptom: A listener never becomes ready.
cause: Its Secret is in another namespace, which has no ReferenceGrant.
objects:
  Namespace/$NS-certs: {}
  Secret/$NS-certs/wildcard: {}
  GatewayClass/$NS: { spec: { controllerName: example.com/gateway } }
  Gateway/edge:
    {
      spec:
        {
          gatewayClassName: $NS,
          listeners: [{ name: https, port: 443, protocol: HTTPS, tls: { certificateRefs: [{ name: wildcard, namespace: $NS-certs }] } }],
        },
    }
expect: [wildcard, ReferenceGrant]
