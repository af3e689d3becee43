source: https://github.com/kyverno/kyverno
symptom: Objects keep getting policy warnings.
cause: The policies only audit.
objects:
  Deployment/web: { container: { ports: [{ containerPort: 80 }] } }
  Service/web: { spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  Event/web.policyviolation:
    involvedObject: { apiVersion: apps/v1, kind: Deployment, namespace: $NS, name: web }
    type: Warning
    reason: PolicyViolation
    message: "validation error: the label team is required"
    count: 40
    firstTimestamp: $AGO(60)
    lastTimestamp: $AGO(1)
  Event/web.auditviolation:
    involvedObject: { apiVersion: v1, kind: Service, namespace: $NS, name: web }
    type: Warning
    reason: AuditViolation
    message: "missing label owner"
    count: 40
    firstTimestamp: $AGO(60)
    lastTimestamp: $AGO(1)
expect: healthy
