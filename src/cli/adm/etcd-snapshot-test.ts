/** `quorate etcd snapshot test` checks that a backup can be restored. It changes no cluster. */
import type { Command } from 'commander'
import { type TriedSnapshot, trySnapshot } from '../../adm/etcd/programs/try-snapshot.js'
import { table } from '../../base/table.js'
import { withExamples } from '../../component-base/help-examples.js'
import { openCluster } from '../../local/clusters.js'
import { localContext } from '../local/context.js'
import { withInterruption } from '../local/interruption.js'
import { outputOption } from '../local/output.js'
import { bytesText } from './etcd-options.js'

interface TestFlags {
  readonly cluster?: string
  readonly skipHashCheck?: true
  readonly output?: 'json'
}

export function addSnapshotTest(snapshot: Command): void {
  const test = snapshot
    .command('test')
    .description('Test a backup by restoring it to a temporary directory and reading its data. It is safe on any host')
    .argument('<file>', 'Snapshot file to test')
    .option('--skip-hash-check', 'Skip checksum verification. Required for a copy of member/snap/db or data.mdb, which has no checksum')
    .option('-c, --cluster <name>', 'Name of a local cluster created by "quorate up" whose etcd binary to use. The cluster is not changed')
    .addOption(outputOption())
    .action(runTest)
  withExamples(test, [
    ['quorate etcd snapshot test /var/backups/etcd.db', "Test a backup with this host's etcd binary"],
    ['quorate etcd snapshot test dev.db -c dev', 'Test a backup with the etcd binary of the local cluster "dev"'],
  ])
}

async function runTest(file: string, { cluster, skipHashCheck, output }: TestFlags): Promise<void> {
  const context = localContext()
  const { clock } = context
  const local = cluster === undefined ? undefined : openCluster(context, cluster).store
  const store = local && (local.kind === 'embedded' ? 'embedded' : 'etcd')
  const tried = await withInterruption(clock, undefined, ({ signal }) =>
    trySnapshot({ file, checkDigest: !skipHashCheck, store, etcd: local?.ownEtcd?.(), clock, signal }),
  )
  console.log(output === 'json' ? JSON.stringify({ file, ...tried }) : describe(file, tried))
}

function describe(file: string, { revision, sizeBytes, keys, encryptedKeys, objects, etcdVersion }: TriedSnapshot): string {
  const store = etcdVersion === undefined ? 'the embedded store' : `etcd ${etcdVersion}`
  const counts = Object.entries(objects).map(([resource, count]) => [resource, String(count)])
  const encrypted = `Encrypted values: ${encryptedKeys}. They were not decrypted, and a restored cluster needs the same encryption configuration.`
  return [
    `Restored a temporary copy of ${file} with ${store}: revision ${revision}, ${keys} keys, ${bytesText(sizeBytes)}.`,
    table([['RESOURCE', 'OBJECTS'], ...counts]),
    ...(encryptedKeys > 0 ? [encrypted] : []),
    'The snapshot passed the test. No cluster was changed.',
  ].join('\n\n')
}
