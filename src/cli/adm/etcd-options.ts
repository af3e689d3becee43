/** The flags and environment variables that the `quorate etcd` commands share. They have etcdctl's names. */
import { type Command, Option } from 'commander'
import { type EtcdAccessFlags, usesEtcd } from '../../adm/etcd/access.js'
import { hostSurvey } from '../../adm/etcd/host-survey.js'
import type { SurveyOptions } from '../../adm/etcd/survey.js'
import { type NodeFiles, nodeFiles } from '../../adm/machine/node-files.js'
import { realClock } from '../../base/real-clock.js'
import { openCluster } from '../../local/clusters.js'
import { listClusterNames } from '../../local/home/cluster-state.js'
import { impliedClusterName } from '../../local/implied-cluster.js'
import { announceCluster } from '../local/announce-cluster.js'
import { localContext } from '../local/context.js'
import { listOption } from './options.js'

export interface AccessFlags extends EtcdAccessFlags {
  readonly cluster?: string
  readonly fenced?: true
}

const clusterHelp = 'Name of a local cluster created by "quorate up". Replaces --endpoints and the certificate flags'
const impliedHelp = `${clusterHelp} (default on a host without etcd or a control plane: the only cluster, otherwise "default")`

/** Adds the connection flags of a command that only reads. */
export function withAccess(command: Command): Command {
  return withConnection(command, impliedHelp).hook('preAction', () => {
    if (!impliesCluster(command)) return
    const name = impliedClusterName(localContext())
    console.error(`Using the local cluster "${name}". To select another one, pass -c NAME.`)
    command.setOptionValue('cluster', name)
  })
}

/** Adds the connection flags of a command that changes etcd. */
export function withWriteAccess(command: Command): Command {
  return withConnection(command, impliedHelp).hook('preAction', () => {
    const { cluster } = command.opts<AccessFlags>()
    if (cluster !== undefined || impliesCluster(command)) command.setOptionValue('cluster', announceCluster(localContext(), { cluster }))
  })
}

/** Adds the connection flags of a destructive command, which acts on a local cluster only if the user names it. */
export function withExplicitAccess(command: Command): Command {
  return withConnection(command, clusterHelp).hook('preAction', () => {
    const { cluster } = command.opts<AccessFlags>()
    if (cluster !== undefined) announceCluster(localContext(), { cluster })
  })
}

function withConnection(command: Command, help: string): Command {
  return withEndpoints(command).option('-c, --cluster <name>', help)
}

/** Returns whether `-c` has the same default as in other commands. It has none if a flag, a variable or this host selects a store. */
function impliesCluster(command: Command): boolean {
  const hasTarget = ['cluster', 'endpoints', 'cacert', 'cert', 'key'].some((key) => command.getOptionValue(key) !== undefined)
  return !hasTarget && !usesEtcd(nodeFiles()) && listClusterNames(localContext().home).length > 0
}

export function withEndpoints(command: Command): Command {
  return command
    .addOption(
      listOption(
        '--endpoints <urls>',
        'Comma-separated client URLs of the etcd members (default: the endpoints configured on this host)',
      ).env('ETCDCTL_ENDPOINTS'),
    )
    .addOption(new Option('--cacert <file>', 'CA certificate used to verify the etcd members').env('ETCDCTL_CACERT'))
    .addOption(new Option('--cert <file>', 'Client certificate used to authenticate to etcd').env('ETCDCTL_CERT'))
    .addOption(new Option('--key <file>', 'Private key of the client certificate').env('ETCDCTL_KEY'))
}

export function surveyOf(flags: AccessFlags): SurveyOptions {
  if (flags.cluster !== undefined) return openCluster(localContext(), flags.cluster).store.access()
  return { ...hostSurvey(flags, nodeFiles(), realClock()), wantsFenced: flags.fenced === true }
}

export function fencedOption(): Option {
  return new Option('--fenced', 'Use the fenced cluster on this host or at --endpoints, instead of the current one').conflicts('cluster')
}

/** Returns whether `-c` names a cluster that uses the embedded store. */
export function usesEmbeddedStore({ cluster }: AccessFlags): boolean {
  return cluster !== undefined && openCluster(localContext(), cluster).store.kind === 'embedded'
}

/** Returns the files of this host or, with `-c`, of the local cluster's first control plane node. */
export function controlPlaneFiles({ cluster }: AccessFlags): NodeFiles {
  if (cluster === undefined) return nodeFiles()
  const local = openCluster(localContext(), cluster)
  return nodeFiles(local.node(local.controlPlanes[0] ?? '').root())
}

export function bytesText(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB']
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(bytes, 1)) / 10))
  return `${(bytes / 2 ** (10 * power)).toFixed(power === 0 ? 0 : 1).replace(/\.0$/, '')} ${units[power]}`
}
