source: https://github.com/argoproj/argo-workflows
symptom: Statuses list failed steps.
cause: Later attempts succeeded.
objects:
  Widget/flow:
    { status: { phase: Running, nodes: { a: { phase: Failed, message: exit code 1, finishedAt: $AGO(20) }, b: { phase: Running } } } }
  Widget/add-on: { status: { phase: Succeeded, conditions: [{ phase: Failed, message: install timeout }, { phase: Succeeded }] } }
  Widget/chart: { status: { conditions: [{ type: Ready, status: "True" }], history: [{ status: failed, message: timeout }] } }
expect: healthy
