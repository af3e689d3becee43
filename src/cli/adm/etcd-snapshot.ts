/** `quorate etcd snapshot save|status|restore`. */
import type { Command } from 'commander'
import { ownMember } from '../../adm/etcd/own-member.js'
import { type SavedSnapshot, saveSnapshot } from '../../adm/etcd/save.js'
import { ownDirectory } from '../../adm/etcd/survivor-directory.js'
import { nodeFiles } from '../../adm/machine/node-files.js'
import { table } from '../../base/table.js'
import { warning } from '../../base/warning.js'
import { withExamples } from '../../component-base/help-examples.js'
import { openCluster } from '../../local/clusters.js'
import { assertSnapshotOf, readSnapshot } from '../../storage/etcd/snapshot/snapshot-file.js'
import { localContext } from '../local/context.js'
import { outputOption } from '../local/output.js'
import { type AccessFlags, bytesText, fencedOption, usesEmbeddedStore, surveyOf, withAccess } from './etcd-options.js'
import { addRestore } from './etcd-recovery.js'
import { addSnapshotTest } from './etcd-snapshot-test.js'
import { printWarning } from './output.js'

export function addSnapshot(snapshot: Command): void {
  const save = withAccess(snapshot.command('save').description('Save a snapshot of the current etcd cluster to a file'))
    .argument('<file>', 'Snapshot file to write. Its directory must exist')
    .addOption(fencedOption())
    .addOption(outputOption())
    .action(runSave)
  withExamples(save, [
    ['quorate etcd snapshot save /var/backups/etcd.db', 'Save a snapshot on a control plane node'],
    ['quorate etcd snapshot save dev.db -c dev', 'Save a snapshot of the local cluster "dev"'],
  ])
  const status = snapshot
    .command('status')
    .description('Verify a snapshot file and show its revision, key count, size and members')
    .argument('<file>', 'Snapshot file to verify')
    .addOption(outputOption())
    .option('-c, --cluster <name>', 'Name of a local cluster created by "quorate up". Also checks that the snapshot matches its store type')
    .action(showSnapshot)
  withExamples(status, [['quorate etcd snapshot status /var/backups/etcd.db', 'Verify a backup']])
  addSnapshotTest(snapshot)
  addRestore(snapshot)
}

async function runSave(file: string, { output, ...access }: AccessFlags & { output?: 'json' }): Promise<void> {
  const saved = await (access.cluster === undefined
    ? saveOnHost(file, access)
    : openCluster(localContext(), access.cluster).store.save(file))
  const problems = [
    ...(saved.hasQuorum ? [] : ['etcd has no quorum, so the snapshot may be missing the most recent writes']),
    ...(saved.skipped ?? []).map((line) => `skipped ${line}`),
  ]
  for (const problem of problems) printWarning(warning(problem, { sameAs: 'etcdctl' }))
  if (output === 'json') return console.log(JSON.stringify({ file, ...saved }))
  console.log(`Saved a snapshot of ${saved.member} to ${file}: revision ${saved.revision}, ${bytesText(saved.sizeBytes)}`)
}

function saveOnHost(file: string, access: AccessFlags): Promise<SavedSnapshot> {
  const survey = surveyOf(access)
  const files = nodeFiles()
  const member = survey.host && ownMember(files)
  return saveSnapshot(file, survey, member ? [ownDirectory(member, files, survey.clock)] : [])
}

function showSnapshot(file: string, { output, cluster }: { output?: 'json'; cluster?: string }): void {
  const info = readSnapshot(file)
  if (cluster !== undefined) assertSnapshotOf(usesEmbeddedStore({ cluster }) ? 'embedded' : 'etcd', info, file)
  if (output === 'json') return console.log(JSON.stringify(info))
  const members = info.members.map(({ name }) => name).join(',')
  console.log(
    table([
      ['REVISION', 'TOTAL KEYS', 'TOTAL SIZE', 'MEMBERS'],
      [String(info.revision), String(info.totalKeys), bytesText(info.sizeBytes), members],
    ]),
  )
}
