source: https://github.com/kgateway-dev/kgateway/issues/11738
symptom: HTTPS connections fail, and the conditions have no message.
cause: The listener refers to a Secret that does not exist.
objects:
  GatewayClass/$NS: { spec: { controllerName: example.com/gateway } }
  Gateway/edge:
    spec:
      { gatewayClassName: $NS, listeners: [{ name: https, port: 443, protocol: HTTPS, tls: { certificateRefs: [{ name: site-tls }] } }] }
    status:
      { listeners: [{ name: https, conditions: [{ type: ResolvedRefs, status: "False", reason: InvalidCertificateRef, message: "" }] }] }
expect: [site-tls, does not exist]
