/** `quorate etcd snapshot save|status|restore`. */
import type { Command } from 'commander'
import { saveSnapshot } from '../../adm/etcd/operations.js'
import { assertSnapshotOf, readSnapshot } from '../../storage/etcd/snapshot/snapshot-file.js'
import { outputOption, table } from '../local/output.js'
import { type AccessFlags, bytesText, embeddedCluster, surveyOf, withAccess } from './etcd-options.js'
import { addRestore } from './etcd-recovery.js'
import { examples } from './options.js'

export function addSnapshot(snapshot: Command): void {
  const save = withAccess(snapshot.command('save').description('write everything that etcd holds to a file'))
    .argument('<file>', 'the new file; its directory must be there')
    .addOption(outputOption())
    .action(runSave)
  examples(save, ['quorate etcd snapshot save /var/backups/etcd.db', 'quorate etcd snapshot save dev.db -c dev'])
  snapshot
    .command('status')
    .description('check a file, and show what is in it')
    .argument('<file>', 'a snapshot')
    .addOption(outputOption())
    .option('-c, --cluster <name>', 'name of a `quorate up` cluster; also check that the snapshot fits its kind of store')
    .action(showSnapshot)
  addRestore(snapshot)
}

async function runSave(file: string, { output, ...access }: AccessFlags & { output?: 'json' }): Promise<void> {
  const saved = await saveSnapshot(file, surveyOf(access))
  if (!saved.hasQuorum) console.error('warning: etcd has no quorum: what was written last may be missing')
  if (output === 'json') return console.log(JSON.stringify({ file, ...saved }))
  console.log(`snapshot of ${saved.member} saved at ${file}: revision ${saved.revision}, ${bytesText(saved.sizeBytes)}`)
}

function showSnapshot(file: string, { output, cluster }: { output?: 'json'; cluster?: string }): void {
  const info = readSnapshot(file)
  if (cluster !== undefined) assertSnapshotOf(embeddedCluster({ cluster }) ? 'embedded' : 'etcd', info, file)
  if (output === 'json') return console.log(JSON.stringify(info))
  const members = info.members.map(({ name }) => name).join(',')
  console.log(
    table([
      ['REVISION', 'TOTAL KEYS', 'TOTAL SIZE', 'MEMBERS'],
      [String(info.revision), String(info.totalKeys), bytesText(info.sizeBytes), members],
    ]),
  )
}
