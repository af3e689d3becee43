source: https://github.com/helm/helm/blob/main/pkg/action/upgrade.go
symptom: An upgrade is pending.
cause: Helm waits for a long migration.
objects:
  Secret/sh.helm.release.v1.shop.v1: { metadata: { labels: { owner: helm, status: deployed } } }
  Secret/sh.helm.release.v1.shop.v2: { metadata: { labels: { owner: helm, status: pending-upgrade } } }
  Job/shop-migrate: { metadata: { annotations: { helm.sh/hook: pre-upgrade } }, sim: { exit-after: 1h } }
expect: healthy
