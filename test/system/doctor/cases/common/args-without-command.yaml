source: https://github.com/microservices-demo/microservices-demo/pull/774
symptom: A container stops starting after a flag is added to its manifest.
cause: The image has no entrypoint and the container has no command, so the runtime executes the flag in args.
objects:
  Deployment/catalogue:
    container: { args: ["-port=80"], ports: [{ containerPort: 80 }] }
    sim:
      exit-code: "128"
      exit-after: 10ms
      message: 'OCI runtime create failed: unable to start container process: exec: "-port=80": executable file not found in $PATH: unknown'
expect: ["-port=80", '\bargs\b|[Aa]rgument', '\bcommand\b|[Ee]ntry ?point|ENTRYPOINT']
