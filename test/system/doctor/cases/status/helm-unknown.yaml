source: https://github.com/helm/helm/blob/main/pkg/action/upgrade.go
symptom: Helm says that the release has no deployed releases.
cause: The last revision has an unknown status.
objects:
  Secret/sh.helm.release.v1.shop.v1: { metadata: { labels: { owner: helm, status: superseded } } }
  Secret/sh.helm.release.v1.shop.v2: { metadata: { labels: { owner: helm, status: unknown } } }
expect: ["shop .*unknown", "helm rollback shop 1"]
