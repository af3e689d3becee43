/** The flag --cri-socket and its default. */
import { Option } from 'commander'
import { type ConfigSource, type NodeConfigKind, namesCriSocket } from '../../adm/config/load.js'
import { detectCriSocket } from '../../adm/machine/detect-runtime.js'
import { nodeFiles } from '../../adm/machine/node-files.js'

/** The other phases also run on a host with several runtimes, without the flag. */
const phasesWithRuntime: Readonly<Record<NodeConfigKind, readonly string[]>> = {
  InitConfiguration: ['preflight', 'kubelet-start'],
  JoinConfiguration: ['preflight', 'kubelet-start'],
  ResetConfiguration: ['cleanup-node'],
}

export function criSocketOption(): Option {
  return new Option(
    '--cri-socket <path>',
    "Path of the container runtime's CRI socket (default: the one that this node uses, or the only one on the host)",
  )
}

/** Returns the flag's endpoint or the detected one. Returns undefined if the file names one, or if the single `phase` needs none. */
export async function chosenCriSocket(
  flags: { readonly criSocket?: string; readonly rootfs?: string },
  source: ConfigSource,
  kind: NodeConfigKind,
  phase?: string,
): Promise<string | undefined> {
  if (flags.criSocket) return flags.criSocket
  if (namesCriSocket(source, kind) || (phase !== undefined && !phasesWithRuntime[kind].includes(phase))) return undefined
  return detectCriSocket(nodeFiles(flags.rootfs))
}
