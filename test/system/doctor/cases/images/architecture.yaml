source: https://devopsaitoolkit.com/blog/kubernetes-error-exec-format-error/
symptom: A container exits as it starts.
cause: The image was built for another CPU architecture.
objects:
  Deployment/api: { sim: { exit-code: "1", logs: "exec /usr/local/bin/app: exec format error" } }
expect: [architecture]
