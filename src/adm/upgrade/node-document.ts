/**
 * Compares the InitConfiguration or JoinConfiguration of a --config file with this node. An upgrade cannot change how a node registered.
 * Tokens, timeouts, discovery and skipped phases only steer `init` and `join`, so they are not compared.
 */
import type { Taint } from '../../api/types/core-v1.js'
import { controlPlaneLabel } from '../../api/well-known.js'
import { flagsIn } from '../../base/flags-in.js'
import type { ApiEndpoint, NodeRegistration, Patches } from '../config/types.js'
import { socketPath } from '../machine/cri-socket.js'
import type { InstalledNode } from '../machine/installed.js'
import type { NodeFiles } from '../machine/node-files.js'
import { taintText } from '../phases/init/kubelet.js'
import { kubeletFlagsPath, kubeletSpec } from '../service/kubelet-service.js'
import { serviceFlags } from '../service/machine-service.js'
import { cannotChange } from './fixed-settings.js'
import type { PlannedNode } from './plan.js'

/** The fields of an InitConfiguration or JoinConfiguration that describe a node. */
export interface NodeDocument {
  readonly kind: 'InitConfiguration' | 'JoinConfiguration'
  readonly isControlPlane: boolean
  readonly nodeRegistration?: Partial<NodeRegistration> | undefined
  readonly localAPIEndpoint?: Partial<ApiEndpoint> | undefined
  readonly patches?: Partial<Patches> | undefined
}

export interface DocumentedNode extends InstalledNode {
  readonly files: NodeFiles
  /** The nodes that this one can see. */
  readonly nodes: readonly PlannedNode[]
}

export interface NodeComparison {
  readonly errors: readonly string[]
  /** The flags in the kubelet's environment file that the document does not have. They may be hand edits. */
  readonly keptFlags: readonly string[]
  /** The directory of the document's patches. */
  readonly patches: string | undefined
}

/** `init`, `join` and kubeadm derive these flags from other fields. */
const derivedFlags = new Set(['hostname-override', 'register-with-taints', 'container-runtime-endpoint', 'pod-infra-container-image'])

/** Returns undefined if no document is meant for this node. If two are, one that matches is enough. */
export function compareNode(documents: readonly NodeDocument[], node: DocumentedNode): NodeComparison | undefined {
  const comparisons = documents.filter((document) => isMeantFor(document, node)).map((document) => compare(document, node))
  return comparisons.find(({ errors }) => errors.length === 0) ?? comparisons[0]
}

function isMeantFor({ isControlPlane, nodeRegistration }: NodeDocument, { name, endpoint, nodes }: DocumentedNode): boolean {
  if (isControlPlane !== (endpoint !== undefined)) return false
  const named = nodeRegistration?.name || name
  // A worker cannot list the other nodes.
  return named === name || (isControlPlane && !nodes.some((each) => each.name === named))
}

function compare({ kind, nodeRegistration = {}, localAPIEndpoint = {}, patches }: NodeDocument, node: DocumentedNode): NodeComparison {
  const { name, criSocket, kubeletExtraArgs = [], taints } = nodeRegistration
  const { advertiseAddress, bindPort } = localAPIEndpoint
  const flags = flagsIn(serviceFlags(kubeletSpec, node.files.read(kubeletFlagsPath)))
  const wantedFlags = new Map(kubeletExtraArgs.map((arg) => [arg.name, arg.value]))
  const isAnyAddress = advertiseAddress === '0.0.0.0' || advertiseAddress === '::'
  const values: readonly (readonly [field: string, inUse: string | number | undefined, wanted: string | number | undefined])[] = [
    ['nodeRegistration.name', node.name, name],
    ['nodeRegistration.criSocket', socketOf(node.criSocket), criSocket && socketOf(criSocket)],
    ['localAPIEndpoint.advertiseAddress', node.endpoint?.advertiseAddress, isAnyAddress ? undefined : advertiseAddress],
    ['localAPIEndpoint.bindPort', node.endpoint?.bindPort, bindPort],
  ]
  const errors = [
    ...values
      .filter(([, inUse, wanted]) => wanted && wanted !== inUse)
      .map(([field, inUse, wanted]) => cannotChange(field, String(inUse), String(wanted))),
    ...[...wantedFlags]
      .filter(([flag, value]) => flags.get(flag) !== value)
      .map(
        ([flag, value]) =>
          `${cannotChange(`--${flag} of the kubelet`, flags.get(flag), value)} in an upgrade. Edit ${kubeletFlagsPath} first`,
      ),
    ...(taints ? taintErrors(taints, flags.get('register-with-taints'), node) : []),
  ]
  return {
    errors: errors.map((error) => `${kind}: ${error}`),
    keptFlags: [...flags.keys()].filter((flag) => !wantedFlags.has(flag) && !derivedFlags.has(flag)).map((flag) => `--${flag}`),
    patches: patches?.directory,
  }
}

function socketOf(criSocket: string): string {
  return socketPath(criSocket).replace(/^\/var\/run\//, '/run/')
}

/** The taints with which the node registered are accepted, and so are its current ones. Other programs add taints too. */
function taintErrors(taints: readonly Taint[], registered: string | undefined, { name, nodes }: DocumentedNode): string[] {
  const wanted = taints.map(taintText)
  const present = (nodes.find((each) => each.name === name)?.taints ?? []).map(taintText)
  const own = present.filter((taint) => taint.startsWith(`${controlPlaneLabel}:`) || registered?.split(',').includes(taint))
  const isCurrent = wanted.every((taint) => present.includes(taint)) && own.every((taint) => wanted.includes(taint))
  if (isCurrent || wanted.join(',') === registered) return []
  const change = cannotChange('nodeRegistration.taints', present.join(',') || undefined, wanted.join(',') || undefined)
  return [`${change} in an upgrade. Run "kubectl taint" first`]
}
