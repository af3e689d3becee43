source: https://github.com/helm/helm/blob/main/pkg/action/upgrade.go
symptom: Helm says that the name is still in use.
cause: The first install failed.
objects:
  Secret/sh.helm.release.v1.shop.v1: { metadata: { labels: { owner: helm, status: failed } } }
expect: ["shop has failed", "upgrade --install"]
