/** Builds the advice whose commands run on a node. */
import { internalIps } from '../../../api/node-addresses.js'
import type { Node } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { containerd, runtimeNamed, servicesOf } from '../../../kubelet/runtimes/cri/known-runtimes.js'
import type { Advice } from '../../findings/check.js'
import type { Snapshot } from '../../snapshot/snapshot.js'

/** Returns the advice for a problem whose cause only the host can show. `script` reads the host's state, if the doctor has a shell there. */
export function onNode({ local }: Snapshot, node: Node, remedy: string, script: string): Advice {
  const name = node.metadata.name ?? ''
  const command = local?.commandOn(name, script)
  if (command) return { remedy, commands: [command] }
  // The nodes of `quorate up` have no SSH server.
  if (local?.cluster !== undefined) return { remedy, commands: [sh`kubectl describe node ${name}`] }
  const address = internalIps(node)[0] ?? name
  return {
    remedy: `${remedy} The doctor can inspect the host over SSH, or when you run it there.`,
    commands: [sh`quorate doctor --ssh ${address}`],
  }
}

/** Returns advice whose script must run on a node. If the doctor has no shell there, the remedy says where to run it. */
export function adviceOn({ local }: Snapshot, node: string, remedy: string, script: string): Advice {
  const command = local?.commandOn(node, script)
  return command ? { remedy, commands: [command] } : { remedy: `${remedy} Run this as root on ${node}.`, commands: [script] }
}

/** Returns the command that prints the journal of a node's container runtime. It assumes containerd if the Node names no known one. */
export function runtimeJournal(node: Node | undefined): string {
  const services = servicesOf(runtimeNamed(node?.status?.nodeInfo?.containerRuntimeVersion) ?? containerd)
  return ['journalctl', ...services.map((service) => sh`-u ${service}`), '-n 50 --no-pager'].join(' ')
}
