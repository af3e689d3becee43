source: https://github.com/pingcap/tidb-operator
symptom: A database never starts.
cause: Its StatefulSet is invalid.
objects:
  Widget/db: { status: { conditions: [{ type: Ready, status: "False", message: not healthy }] } }
  Event/db.failedcreate:
    involvedObject: { apiVersion: example.com/v1, kind: Widget, namespace: $NS, name: db }
    type: Warning
    reason: FailedCreate
    message: "cannot create StatefulSet: invalid user"
    count: 40
    firstTimestamp: $AGO(60)
    lastTimestamp: $AGO(1)
  Event/db.policyviolation:
    involvedObject: { apiVersion: example.com/v1, kind: Widget, namespace: $NS, name: db }
    type: Warning
    reason: PolicyViolation
    message: "validation error: the label team is required on every object"
    count: 40
    firstTimestamp: $AGO(60)
    lastTimestamp: $AGO(1)
expect: ["^Widget [^|]*invalid user"]
