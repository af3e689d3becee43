// The code in which one wrong condition has the consequence that names its group.

/** A folder ends with a slash, and includes its subfolders. Prefer a folder, because it also covers the files that are added later. */
export const criticalPaths = {
  "Deletes or overwrites a user's files": [
    'src/adm/backups/backup.ts',
    'src/adm/backups/directory.ts',
    'src/adm/backups/disk-space.ts',
    'src/adm/backups/retention.ts',
    'src/adm/backups/snapshot.ts',
    'src/adm/machine/backup.ts',
    'src/adm/phases/reset/backups.ts',
    'src/adm/phases/reset/etcd-member.ts',
    'src/adm/phases/reset/fate.ts',
    'src/adm/phases/reset/set-aside.ts',
    'src/adm/provider/ssh/identity.ts',
    'src/adm/provider/ssh/kubeconfig-output.ts',
    'src/adm/provider/ssh/remove.ts',
    'src/base/node/backup-path.ts',
    'src/base/node/default-output.ts',
    'src/local/config/layout/mount-paths.ts',
    'src/local/home/discard.ts',
    'src/local/home/foreign-files.ts',
    'src/local/implied-cluster.ts',
    'src/local/incomplete-copy.ts',
    'src/local/providers/hosts/drivers/containers/vanished.ts',
    'src/local/providers/hosts/user-mounts.ts',
    'src/local/vanished.ts',
    'src/rehearse/fixes/write.ts',
  ],
  'Loses writes or splits a cluster': [
    'src/adm/etcd/',
    'src/adm/machine/repeated-writes.ts',
    'src/apiserver/lifecycle/fenced.ts',
    'src/client/leader-election/leader-election.ts',
    'src/components/virtual-ip/',
    'src/lb/virtual-ip/',
    'src/local/providers/hosts/fenced.ts',
    'src/local/providers/hosts/removal/',
    'src/storage/embedded/format/log-file.ts',
    'src/storage/embedded/format/replay.ts',
    'src/storage/embedded/write-ahead-log.ts',
    'src/storage/etcd/fence/',
    'src/storage/etcd/snapshot/restored-revision.ts',
  ],
  'Damages a saved cluster, or trusts a harmful one': [
    'src/cli/local/save.ts',
    'src/cli/local/up-restore.ts',
    'src/local/providers/hosts/drivers/containers/saved-image.ts',
    'src/local/providers/hosts/saved/',
    'src/local/providers/processes/saved/',
    'src/local/saved/',
  ],
  'Admits the wrong client': [
    'src/apiserver/admission/webhooks/uncalled.ts',
    'src/apiserver/authz/abac/abac.ts',
    'src/apiserver/authz/node/identity.ts',
    'src/apiserver/authz/node/node.ts',
    'src/apiserver/authz/rbac/covers.ts',
    'src/apiserver/authz/rbac/rbac.ts',
    'src/apiserver/authz/rbac/rule.ts',
    'src/apiserver/authz/union.ts',
    'src/apiserver/authz/webhook/webhook.ts',
    'src/component-base/local-ports/guarded-dial.ts',
    'src/pki/verify/verify.ts',
  ],
  'Prints a secret': [
    'src/copy/read/values.ts',
    'src/doctor/allowlist/credential-values.ts',
    'src/doctor/credentials/known-credentials.ts',
    'src/doctor/credentials/named-credentials.ts',
    'src/doctor/credentials/password-forms.ts',
    'src/doctor/redaction/replacer.ts',
    'src/doctor/redaction/report.ts',
    'src/doctor/redaction/unknown-values.ts',
  ],
  'Passes an outage or a harmful fix': [
    'src/copy/policies/removed-values.ts',
    'src/copy/read/releases.ts',
    'src/rehearse/equal-losses.ts',
    'src/rehearse/fixes/harms.ts',
    'src/rehearse/fixes/rollout.ts',
    'src/rehearse/fixes/safety.ts',
    'src/rehearse/forecast/',
    'src/rehearse/gate/accept.ts',
    'src/rehearse/gate/evaluate.ts',
    'src/rehearse/gate/risks.ts',
    'src/rehearse/lanes.ts',
    'src/rehearse/minimum-scale.ts',
    'src/rehearse/play-scenarios.ts',
    'src/rehearse/play/failing-pods.ts',
    'src/rehearse/run-limits.ts',
    'src/rehearse/services/daemons.ts',
    'src/rehearse/services/entrance-outages.ts',
    'src/rehearse/services/entrances.ts',
    'src/rehearse/services/ports.ts',
    'src/rehearse/start/',
    'src/rehearse/upgrade/pools.ts',
  ],
}

/**
 * Returns whether the file is source code that can be mutated, as opposed to a test, its data, or generated or browser code.
 * @param {string} file
 */
export function isSource(file) {
  return /^src\/.*\.ts$/.test(file) && !/\.(test|contract|d)\.ts$|\/testdata\/|^src\/(api\/types|dashboard\/web)\//.test(file)
}

/** @param {string} file */
export function isCritical(file) {
  const paths = Object.values(criticalPaths).flat()
  return isSource(file) && paths.some((path) => (path.endsWith('/') ? file.startsWith(path) : file === path))
}
