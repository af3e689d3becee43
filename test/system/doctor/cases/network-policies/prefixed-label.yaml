source: https://github.com/FootprintAI/Containarium/issues/1492
symptom: A proxy cannot reach its backends.
cause: The chart prefixes the proxy's label, and the policy uses the short name.
objects:
  Deployment/box: {}
  Deployment/piper: { labels: { app: platform-k8s-sshpiper } }
  NetworkPolicy/boxes:
    { spec: { podSelector: { matchLabels: { app: box } }, ingress: [{ from: [{ podSelector: { matchLabels: { app: sshpiper } } }] }] } }
expect: [boxes, platform-k8s-sshpiper]
