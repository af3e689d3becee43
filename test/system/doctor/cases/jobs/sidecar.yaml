source: https://github.com/SREGym/SREGym/pull/814
symptom: A Job stays active after its work is done.
cause: A log shipper in containers never exits.
objects:
  Job/export:
    sim: { shipper.exit-after: 99h }
    pod: { containers: [{ name: main, image: "export:1" }, { name: shipper, image: "fluent-bit:3" }] }
expect: [shipper, initContainers|sidecar]
