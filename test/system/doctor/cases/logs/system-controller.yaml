source: https://github.com/kubernetes-sigs/external-dns
symptom: New Ingresses get no DNS records.
cause: A ready controller in kube-system has no permission at its cloud provider.
nodes: 1
objects:
  Deployment/kube-system/external-dns:
    sim:
      logs: |
        level=error msg="failed to list hosted zones: AccessDenied"
        level=error msg="failed to list hosted zones: AccessDenied"
        level=error msg="failed to list hosted zones: AccessDenied"
expect: ["external-dns", "failed to list"]
