source: https://github.com/helm/helm/blob/main/pkg/action/upgrade.go
symptom: Helm says that the release has no deployed releases.
cause: An uninstall was interrupted.
objects:
  Secret/sh.helm.release.v1.shop.v1: { metadata: { labels: { owner: helm, status: superseded } } }
  Secret/sh.helm.release.v1.shop.v2: { metadata: { labels: { owner: helm, status: uninstalling } } }
expect: ["shop is stuck in uninstalling"]
