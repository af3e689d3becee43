source: https://grafana.github.io/grafana-operator/docs/
symptom: A custom resource finds no instance to apply itself to.
cause: Its selector misspells the value of a label.
objects:
  Widget/server: { metadata: { labels: { team: payments } } }
  Widget/dashboard:
    spec: { instanceSelector: { matchLabels: { team: paymnets } } }
    status: { conditions: [{ type: Ready, status: "False", message: no matching instances }] }
expect: ["spec.instanceSelector .team=paymnets. matches no object", '/matchLabels/team","value":"payments"']
