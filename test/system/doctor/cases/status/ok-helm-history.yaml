source: https://github.com/helm/helm/blob/main/pkg/action/upgrade.go
symptom: Releases have failed and uninstalled revisions.
cause: Helm can upgrade or install each of them.
objects:
  Secret/sh.helm.release.v1.shop.v1: { metadata: { labels: { owner: helm, status: superseded } } }
  Secret/sh.helm.release.v1.shop.v2: { metadata: { labels: { owner: helm, status: failed } } }
  Secret/sh.helm.release.v1.shop.v3: { metadata: { labels: { owner: helm, status: deployed } } }
  Secret/sh.helm.release.v1.blog.v1: { metadata: { labels: { owner: helm, status: deployed } } }
  Secret/sh.helm.release.v1.blog.v2: { metadata: { labels: { owner: helm, status: failed } } }
  Secret/sh.helm.release.v1.wiki.v1: { metadata: { labels: { owner: helm, status: uninstalled } } }
  Secret/sh.helm.release.v1.docs.v1: { metadata: { labels: { owner: helm, status: superseded } } }
  Secret/sh.helm.release.v1.web.v1: { metadata: { labels: { owner: helm, status: failed } } }
  Deployment/web: { metadata: { annotations: { meta.helm.sh/release-name: web } } }
expect: healthy
