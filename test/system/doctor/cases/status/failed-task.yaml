source: https://github.com/strimzi/strimzi-kafka-operator/issues/6624
symptom: A ready connector moves no data.
cause: Its task has failed.
objects:
  Widget/sink:
    status:
      conditions: [{ type: Ready, status: "True" }]
      connectorStatus: { connector: { state: RUNNING }, tasks: [{ id: 0, state: FAILED, trace: "permission denied\n\tat Task.run" }] }
expect: ["^Widget [^|]*permission denied"]
