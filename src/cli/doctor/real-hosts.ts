/** Gives the doctor access to the machine on which it runs, and to the hosts of --ssh. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { directoryView } from '../../doctor/host/directory-view.js'
import type { Host } from '../../doctor/host/host.js'
import { isUnreadable } from '../../doctor/host/per-host.js'
import { runProgram } from '../../doctor/host/run-program.js'
import { withSudo } from '../../doctor/checks/scripts.js'
import { type SshConnection, sshConnection } from '../../doctor/host/ssh.js'
import { surveyHost } from '../../doctor/host/survey.js'

/** `init` and `join` create these. An external etcd host has only the last one. */
const nodeFiles = ['/var/lib/kubelet/config.yaml', '/var/lib/kubelet/pki', '/etc/kubernetes/pki']

export const isThisMachineANode = (): boolean => process.platform === 'linux' && nodeFiles.some((path) => existsSync(path))

export function thisMachine(): Promise<Host> {
  const view = directoryView('/', runProgram)
  return surveyHost(process.getuid?.() === 0 ? view : { ...view, command: withSudo })
}

/** Connects to the hosts, and closes the connections when `use` returns. */
export async function withSshHosts<T>(destinations: readonly string[], use: (hosts: readonly Host[]) => Promise<T>): Promise<T> {
  if (destinations.length === 0) return use([])
  // The path of a socket is limited to about 100 bytes, which the temporary directory of macOS can exceed.
  const sockets = process.platform === 'win32' ? undefined : mkdtempSync(join(tmpdir().length > 40 ? '/tmp' : tmpdir(), 'quorate-ssh-'))
  const connections = destinations.map((name, at) => ({ name, ...sshConnection(name, sockets && join(sockets, String(at))) }))
  try {
    return await use(await Promise.all(connections.map(sshHost)))
  } finally {
    await Promise.allSettled(connections.map(({ close }) => close()))
    if (sockets) rmSync(sockets, { recursive: true, force: true })
  }
}

async function sshHost({ name, open }: SshConnection & { readonly name: string }): Promise<Host> {
  try {
    return await surveyHost(await open())
  } catch (error) {
    if (!isUnreadable(error)) throw error
    return { node: name, isOn: true, components: [], accessError: `cannot inspect ${name} over SSH: ${error.message}` }
  }
}

/** Adds hosts to those that are already known. A node that is reached in two ways is inspected once, in the first way. */
export function mergeHosts(known: readonly Host[], more: readonly Host[]): readonly Host[] {
  return [...known, ...more].filter((host, at, all) => all.findIndex(({ node }) => node === host.node) === at)
}
