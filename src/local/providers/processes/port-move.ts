/** Keeps a stopped cluster startable when another program has taken its ports: the cluster moves to a free block. */
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { readIfPresent, writeFileAtomically } from '../../../base/node/files.js'
import { readTextFileIfPresent } from '../../../base/node/text-file.js'
import { warningLine } from '../../../base/warning.js'
import { fieldValues, replaceField } from '../../api/kubeconfig-fields.js'
import type { LocalContext } from '../../context.js'
import { writeState, apiUrl } from '../../home/cluster-state.js'
import {
  becomesFree,
  type BlockClaim,
  blockSize,
  claimBlock,
  claimFreeBlock,
  isInBlock,
  isPortFree,
  loadBalancerPort,
} from '../../home/port-allotment.js'
import { certificateFiles } from './certificates/certificate-files.js'
import { refreshMergedContexts } from '../../api/merged-contexts.js'
import { takenPorts } from '../../taken-ports.js'
import { canMovePorts, portsOf } from './launch.js'
import type { ProcessCluster } from './process-cluster.js'
import { processNames } from './process-specs.js'
import type { ClusterState } from './state.js'

export interface SecuredPorts {
  readonly cluster: ProcessCluster
  /** To be released once the cluster's processes listen. */
  readonly claim: BlockClaim | undefined
}

/**
 * Claims the ports of a stopped cluster. If one is in use, it records a move to another block, which `finishMove` carries out. Set
 * `keepApiPort` if the user requested the current API port, which then must not change.
 */
export async function securePorts(context: LocalContext, cluster: ProcessCluster, keepApiPort: boolean): Promise<SecuredPorts> {
  const { state, paths, processes } = cluster
  const names = processNames(state)
  if (names.some((name) => processes.running(name))) return { cluster, claim: undefined }
  const claim = await claimBlock(state.portBlock)
  const hasOwnApiPort = keepApiPort || state.apiPort !== loadBalancerPort(state.portBlock)
  if (!canMovePorts(state) || state.movedFrom) return { cluster, claim }
  const ports = names.flatMap((name) => portsOf(state, name)).filter(({ port }) => !hasOwnApiPort || port !== state.apiPort)
  // Without the claim, another `up` is about to listen on these ports, or is only probing them.
  const held = claim ?? (await becomesFree(() => claimBlock(state.portBlock), context.clock))
  if (held && (await areFree(context, ports))) return { cluster, claim: held }
  await held?.release()
  const taken = takenPorts(context, { name: state.name, canHaveCopies: true })
  const next = await claimFreeBlock(paths.dir, [state.portBlock, ...taken.blocks])
  const moved = movedState(state, next.block, hasOwnApiPort)
  try {
    writeState(paths, moved)
  } catch (error) {
    await next.release()
    throw error
  }
  return { cluster: { ...cluster, state: moved }, claim: next }
}

async function areFree({ clock }: LocalContext, ports: readonly { readonly port: number }[]): Promise<boolean> {
  return (await Promise.all(ports.map(({ port }) => becomesFree(() => isPortFree(port), clock)))).every(Boolean)
}

function movedState(state: ClusterState, block: number, hasOwnApiPort: boolean): ClusterState {
  const shift = block - state.portBlock
  return {
    ...state,
    portBlock: block,
    movedFrom: state.portBlock,
    apiPort: hasOwnApiPort ? state.apiPort : state.apiPort + shift,
    fleetPort: state.fleetPort + shift,
    controlPlanes: state.controlPlanes.map((each) => {
      const ports = Object.fromEntries(Object.entries(each.ports).map(([use, port]) => [use, port + shift]))
      return { ...each, ports: { ...each.ports, ...ports } }
    }),
    ...(state.realNode ? { realNode: { ...state.realNode, kubeletPort: state.realNode.kubeletPort + shift } } : {}),
  }
}

export interface FinishedMove {
  readonly cluster: ProcessCluster
  /** Sentences for the user; empty if no move was pending. */
  readonly messages: readonly string[]
}

/**
 * Rewrites the ports in the files of a cluster whose state records a move. It changes only the numbers, which keeps the user's edits,
 * and it can run again after an interruption.
 */
export async function finishMove(context: LocalContext, cluster: ProcessCluster): Promise<FinishedMove> {
  const { movedFrom, ...state } = cluster.state
  if (movedFrom === undefined) return { cluster, messages: [] }
  const shift = state.portBlock - movedFrom
  const ports = new Set(processNames(state).flatMap((name) => portsOf(state, name).map(({ port }) => port)))
  const newPort = (old: string): string => {
    const port = Number(old) + shift
    return isInBlock(port, state.portBlock) && ports.has(port) && Number(old) !== state.apiPort ? String(port) : old
  }
  for (const file of filesWithPorts(cluster)) {
    const text = readTextFileIfPresent(file) ?? ''
    const moved = withNewPorts(text, newPort)
    if (moved !== text) writeFileAtomically(file, moved, { durable: true })
  }
  // The CA identifies this cluster's context, because a cluster of the same name in another home may have replaced it.
  const ca = Buffer.from(readIfPresent(join(cluster.paths.pki, 'ca.crt')) ?? '').toString('base64')
  const { warnings } = await refreshMergedContexts(context, cluster, (text) => fieldValues(text, 'certificate-authority-data').includes(ca))
  writeState(cluster.paths, state)
  const message = `Ports ${movedFrom}-${movedFrom + blockSize - 1} are not all free, so the cluster moved to other ports. The API is now at ${apiUrl(state)}`
  return { cluster: { ...cluster, state }, messages: [message, ...warnings.map(warningLine)] }
}

/** A manifest has ports inside of flags, and a file that the user has broken must work once it is fixed, so both are edited as text. */
export function withNewPorts(text: string, newPort: (old: string) => string): string {
  const inText = (part: string): string => part.replace(/(?<=[\d\]]:|localhost:|port=|[pP]ort"?: *"?)\d{5}\b/g, newPort)
  return fieldValues(text, 'server').length > 0 ? replaceField(text, 'server', inText) : inText(text)
}

function filesWithPorts(cluster: ProcessCluster): string[] {
  const kubeconfigs = certificateFiles(cluster).flatMap(({ path, user }) => (user ? [path] : []))
  const ofNodes = cluster.state.controlPlanes.flatMap(({ name }) => {
    const root = cluster.paths.node(name)
    // A manifest that the user has moved one folder up, to stop its pod, must work when it comes back.
    const manifests = ['etc/kubernetes/manifests', 'etc/kubernetes'].flatMap((dir) => manifestsIn(join(root, dir)))
    return [join(root, 'var/lib/kubelet/config.yaml'), ...manifests]
  })
  return [...kubeconfigs, ...ofNodes]
}

function manifestsIn(dir: string): string[] {
  const names = existsSync(dir) ? readdirSync(dir) : []
  return names.filter((name) => /^[^.].*\.(ya?ml|json)$/.test(name)).map((name) => join(dir, name))
}
