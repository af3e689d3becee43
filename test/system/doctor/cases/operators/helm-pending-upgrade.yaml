source: https://github.com/helm/helm/issues/8987
symptom: Helm says that another operation is in progress.
cause: An upgrade was interrupted, and its revision is still pending.
objects:
  Secret/sh.helm.release.v1.shop.v9: { metadata: { labels: { owner: helm, status: deployed } } }
  Secret/sh.helm.release.v1.shop.v10: { metadata: { labels: { owner: helm, status: pending-upgrade } } }
  Secret/sh.helm.release.v1.blog.v1: { metadata: { labels: { owner: helm, status: pending-install } } }
  Secret/sh.helm.release.v1.blog.v2: { metadata: { labels: { owner: helm, status: deployed } } }
expect: ["shop is stuck in pending-upgrade", "helm rollback shop 9"]
