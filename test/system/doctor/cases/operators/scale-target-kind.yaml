source: https://keda.sh/docs/latest/reference/scaledobject-spec/
symptom: A ScaledObject is not ready.
cause: Its target is a StatefulSet, but the kind defaults to Deployment.
objects:
  StatefulSet/worker: {}
  ScaledObject/worker:
    spec: { scaleTargetRef: { name: worker } }
    status: { conditions: [{ type: Ready, status: "False", message: the scaleTargetRef is not correct }] }
expect: ["refers to Deployment", "but StatefulSet", "/spec/scaleTargetRef/kind"]
