/** Writes the files of a stopped simulated cluster from a saved one. It gets this machine's ports, and its etcd gets a new cluster ID. */
import { createWriteStream } from 'node:fs'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { assert, messageOf, QuorateError } from '../../../../base/errors.js'
import { makeDirectory, remove, writeFileAtomically } from '../../../../base/node/files.js'
import { kubeconfigText } from '../../../../pki/kubeconfig.js'
import { restoreDirectory, verifySnapshot } from '../../../../storage/embedded/restore.js'
import { assertSnapshotOf, readSnapshot } from '../../../../storage/etcd/snapshot/snapshot-file.js'
import { fieldValues, replaceField } from '../../../api/kubeconfig-fields.js'
import { settingsField } from '../../../config/layout/settings.js'
import type { Progress, UpOptions } from '../../../config/options.js'
import { type LocalContext, processesOf } from '../../../context.js'
import { apiUrl, writeState } from '../../../home/cluster-state.js'
import { clusterPaths } from '../../../home/paths.js'
import { blockSize, controlPlanePorts } from '../../../home/port-allotment.js'
import { checkTrust } from '../../../saved/consent.js'
import { contentOf, type SavedControlPlane, type SavedSimulation } from '../../../saved/manifest.js'
import type { SavedSource } from '../../../saved/reader.js'
import { createAdminConfigs, readClusterPki, writeEtcdMemberCredentials, writeFleetCredentials } from '../certificates/credentials.js'
import { type ClusterPlace, planState } from '../create.js'
import { withNewPorts } from '../port-move.js'
import type { ProcessCluster } from '../process-cluster.js'
import type { ClusterState } from '../state.js'
import { etcdToRun } from '../store/cluster-etcd.js'
import { restoreMembers } from '../store/restore.js'
import { trustForStore } from './callbacks.js'
import { generatedFiles, snapshotPart } from './generated.js'

type Options = Omit<UpOptions, 'apiPort'> & ClusterPlace

/** The caller removes the cluster's directory if this fails. */
export async function restoreFiles(context: LocalContext, source: SavedSource, options: Options): Promise<ProcessCluster> {
  const saved = source.manifest.cluster
  assert(saved.kind === 'simulated', 'the file has a simulated cluster')
  const paths = clusterPaths(context.home, options.name)
  const cluster = { state: stateOf(context, saved, options), paths, processes: processesOf(context, paths) }
  const snapshot = join(paths.dir, 'snapshot.db')
  await source.readParts([snapshotPart], (_, content) =>
    pipeline(content, createWriteStream(snapshot, { mode: 0o600 }), { signal: options.signal }).catch((cause: unknown) => {
      if (options.signal.aborted) throw new QuorateError('Interrupted', 'interrupted: no cluster was created')
      throw new QuorateError('FileUnwritable', `cannot write ${snapshot}: ${messageOf(cause)}`, { remedy: 'Free up disk space.', cause })
    }),
  )
  // The file's own checksum covers the snapshot, which has none if the store was stopped.
  const info = readSnapshot(snapshot, { checkDigest: false })
  assertSnapshotOf(saved.store === 'embedded' ? 'embedded' : 'etcd', info, snapshot)
  checkTrust(source.path, trustForStore(snapshot, saved.settings), options)
  await writeCredentials(context, cluster, saved)
  for (const node of saved.nodes) if (node.role === 'control-plane') writeNode(cluster, saved, node)
  await restoreStore(context, cluster, { file: snapshot, lastRevision: info.revision }, options.progress)
  remove(snapshot)
  writeState(paths, cluster.state)
  options.progress.done(`Restored the cluster of ${source.manifest.savedAt}`)
  return cluster
}

function stateOf(context: LocalContext, saved: SavedSimulation, options: Options): ClusterState {
  const { store, etcdMinor = 0, nodes, killedKwokNodes } = saved
  const etcdVersion = store === 'embedded' ? undefined : etcdToRun(context, { ...options, settings: options.layout?.settings })
  if (etcdVersion && etcdVersion.minor < etcdMinor)
    throw new QuorateError('EtcdUnusable', `etcd ${etcdVersion.text} cannot open the saved data, which etcd 3.${etcdMinor} wrote`, {
      remedy: `Put etcd 3.${etcdMinor} first on your PATH, and try again. It is at https://github.com/etcd-io/etcd/releases.`,
    })
  return {
    ...planState(context, { ...options, store, etcdVersion, runtime: 'sim', controlPlanes: 0, workers: 0 }, context.clock.now()),
    controlPlanes: nodes.flatMap((node) => {
      if (node.role === 'worker') return []
      return {
        name: node.name,
        address: node.address,
        ports: controlPlanePorts(options.portBlock, node.index),
        ...settingsField(node.settings),
      }
    }),
    workers: nodes.flatMap(({ role, name, address, power, settings }) =>
      role === 'worker' ? { name, address, ...(power === 'off' && { stopped: true }), ...settingsField(settings) } : [],
    ),
    ...(!options.trust && { restoredWithoutTrust: true }),
    ...(killedKwokNodes.length > 0 && { kwokNodes: killedKwokNodes.map((node) => ({ ...node, state: 'killed' as const })) }),
  }
}

/** Writes the credentials that belong to no control plane node. The saved CAs keep the cluster's tokens and kubeconfigs valid. */
async function writeCredentials({ clock }: LocalContext, { state, paths }: ProcessCluster, { pki }: SavedSimulation): Promise<void> {
  for (const file of pki) writeFileAtomically(join(paths.pki, file.path), contentOf(file))
  const credentials = { state, paths, pki: readClusterPki(paths), nowMs: clock.now() }
  writeFileAtomically(paths.kubeconfig, kubeconfigText((await createAdminConfigs(credentials)).user))
  await Promise.all([
    writeFleetCredentials(credentials),
    ...state.etcdMembers.map((member) => writeEtcdMemberCredentials(credentials, member)),
  ])
}

function writeNode({ state, paths }: ProcessCluster, saved: SavedSimulation, { name, files, generated }: SavedControlPlane): void {
  const root = paths.node(name)
  const node = state.controlPlanes.find((each) => each.name === name)
  assert(node, 'the state has the saved nodes')
  for (const [path, text = ''] of Object.entries(generatedFiles(state, node)))
    if (generated.includes(path)) writeFileAtomically(join(root, path), text)
  for (const file of files) {
    const content = contentOf(file)
    writeFileAtomically(
      join(root, file.path),
      /\.(conf|ya?ml|json)$/.test(file.path) ? withPorts(content.toString(), saved, state) : content,
    )
  }
  makeDirectory(join(root, 'var/log'))
}

/** With the old ports, the node would use the cluster that was saved, which accepts its certificates. */
function withPorts(text: string, saved: SavedSimulation, state: ClusterState): string {
  const newPort = (port: string): string => {
    const offset = Number(port) - saved.portBlock
    return offset >= 0 && offset < blockSize ? String(state.portBlock + offset) : port
  }
  if (fieldValues(text, 'server').length === 0) return withNewPorts(text, newPort)
  // trust.ts relies on this: no server keeps a port of the saved cluster, whatever its number.
  const former = apiUrl({ ...state, apiPort: saved.apiPort })
  return replaceField(text, 'server', (url) =>
    url === former ? apiUrl(state) : url.replace(/(?<=[\d\]]:|localhost:)\d+(?=\/|$)/, newPort),
  )
}

async function restoreStore(
  context: LocalContext,
  cluster: ProcessCluster,
  snapshot: { readonly file: string; readonly lastRevision: number },
  progress: Progress,
): Promise<void> {
  const { state, paths } = cluster
  if (state.store === 'embedded') {
    makeDirectory(paths.store)
    await restoreDirectory(paths.store, verifySnapshot(snapshot.file, { checkDigest: false }), context.clock.now())
  } else await restoreMembers(context, cluster, snapshot, { progress })
}
