/** Gives the doctor access to the hosts of a cluster that `quorate up` created. */
import { statfs } from 'node:fs/promises'
import { quotedWord, sh } from '../../base/shell-word.js'
import type { Patient } from '../../doctor/doctor.js'
import { directoryView } from '../../doctor/host/directory-view.js'
import type { Host } from '../../doctor/host/host.js'
import { programTimeoutMs } from '../../doctor/host/run-program.js'
import { shellView } from '../../doctor/host/shell-view.js'
import { surveyStaticPods } from '../../doctor/host/survey.js'
import type { HostView } from '../../doctor/host/view.js'
import type { LocalContext } from '../../local/context.js'
import { hostsOf } from '../../doctor/host/local-hosts.js'
import { isActive, type Lab, openLab } from '../../local/providers/hosts/lab.js'
import { usesHosts } from '../../local/operations.js'

export async function localHosts(context: LocalContext, name: string): Promise<Patient['machines']> {
  const machines = await hostsOf(context, name)
  if (!usesHosts(context, name)) return { ...machines, hosts: await Promise.all(machines.hosts.map(directoryHost)) }
  const lab = openLab(context, name)
  const hosts = machines.hosts.map((host) => ({ ...host, view: labView(lab, host.node) }))
  if (lab.state.init) return { ...machines, hosts }
  // The user builds the cluster of a --no-init lab, so its plan does not say which components and etcd members should exist.
  const surveyed = hosts.map(async (host) => ({ ...host, components: host.view ? await surveyStaticPods(host.view) : [] }))
  return { ...machines, hosts: await Promise.all(surveyed), shared: machines.shared.filter((part) => part.name !== 'store') }
}

async function directoryHost({ root, ...host }: Host & { readonly root?: string }): Promise<Host> {
  if (root === undefined) return host
  const { bsize, blocks, bavail, files, ffree } = await statfs(root)
  const fileSystem = { directory: '/', bytes: blocks * bsize, freeBytes: bavail * bsize, inodes: files, freeInodes: ffree }
  return { ...host, view: directoryView(root), fileSystem }
}

function labView(lab: Lab, node: string): HostView | undefined {
  const host = lab.host(node)
  if (!isActive(host)) return undefined
  return shellView(
    node,
    (argv) => host.exec(argv, { timeoutMs: programTimeoutMs }),
    (script) => `${lab.command(sh`ssh ${node}`)} -- ${quotedWord(script)}`,
  )
}
