source: https://github.com/SREGym/SREGym/pull/814
symptom: A Job has a container that never exits on its own.
cause: It is a native sidecar, which the kubelet stops.
objects:
  Job/export: { pod: { initContainers: [{ name: shipper, image: "fluent-bit:3", restartPolicy: Always }] } }
expect: healthy
