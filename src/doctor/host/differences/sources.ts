/** Reads the versions and the configuration of a node, through the API and on its host. */
import { findCondition } from '../../../api/conditions.js'
import type { Node } from '../../../api/types/core-v1.js'
import { isRecord } from '../../../base/record.js'
import { runtimeOf } from '../../../test-pods/test-nodes.js'
import { jsonIn } from '../../objects/parsing.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import type { Hosts } from '../host.js'
import { tomlTables } from '../toml-settings.js'
import { type HostView, unreadable } from '../view.js'
import { containerdConfig } from '../worker/containerd.js'
import { kubeletSetup } from '../worker/kubelet-setup.js'
import { flattened, type Settings } from './compare.js'
import { fieldsOf } from '../../objects/fields.js'

export interface Source {
  /** The words before the key of a setting, such as "the kubelet's". */
  readonly label: string
  /** True if the Node object has the values. They are then public, and cost no request. */
  readonly isInNode?: true
  /** The source that makes this one redundant if it can be compared. */
  readonly unless?: Source
  /** Returns whether the doctor has a way to read this source for the node. */
  covers(node: Node): boolean
  /** Returns undefined if the node lacks this source. Throws QuorateError HostUnreadable. */
  read(node: Node): Promise<Settings | undefined>
}

/** The kernel settings that containers depend on, and that do not scale with the size of the host. */
const sysctls = `fs.inotify.max_user_instances kernel.keys.maxkeys net.bridge.bridge-nf-call-iptables net.core.somaxconn
  net.ipv4.conf.all.arp_ignore net.ipv4.conf.all.rp_filter net.ipv4.ip_default_ttl net.ipv4.ip_forward net.ipv4.ip_local_port_range
  net.ipv4.ip_local_reserved_ports net.ipv4.ip_no_pmtu_disc net.ipv4.ip_unprivileged_port_start net.ipv4.tcp_mtu_probing
  net.ipv6.conf.all.disable_ipv6 net.ipv6.conf.all.forwarding vm.max_map_count vm.overcommit_memory`.split(/\s+/)

/** Returns the sources in the order of the report. A changed setting is a stronger hint than a version. */
export function sourcesOf(api: Snapshot, { hosts }: Hosts): readonly Source[] {
  const views = new Map(hosts.flatMap(({ node, view }) => (view?.canRun ? [[node, view]] : [])))
  const onHost = (label: string, read: (view: HostView) => Promise<Settings | undefined>): Source => ({
    label,
    covers: ({ metadata }) => views.has(metadata.name ?? ''),
    async read({ metadata }) {
      const view = views.get(metadata.name ?? '')
      return view && read(view)
    },
  })
  const running: Source = {
    label: "the kubelet's",
    // A request to a kubelet that has stopped reporting would only time out.
    covers: (node) => runtimeOf(node) === 'containers' && findCondition(node, 'Ready')?.status !== 'Unknown',
    read: (node) => runningConfig(api, node),
  }
  return [
    running,
    { ...onHost("the kubelet's", configFiles), unless: running },
    onHost("the kubelet's", kubeletFlags),
    onHost("containerd's", containerdSettings),
    onHost('the sysctl', kernelSettings),
    { label: 'the', isInNode: true, covers: () => true, read: async (node) => versionsOf(node) },
  ]
}

function versionsOf({ status }: Node): Settings {
  const { kubeletVersion, containerRuntimeVersion, kernelVersion, osImage, architecture } = status?.nodeInfo ?? {}
  return new Map(flattened({ architecture, kubeletVersion, containerRuntimeVersion, kernelVersion, osImage }))
}

async function runningConfig(api: Snapshot, { metadata: { name = '' } }: Node): Promise<Settings | undefined> {
  const response = await api.forwarded(`/api/v1/nodes/${encodeURIComponent(name)}/proxy/configz`)
  if (response?.status === 403) throw unreadable("no permission to read the kubelets' configuration")
  const config = response?.status === 200 ? fieldsOf(jsonIn(response.body)).kubeletconfig : undefined
  if (!isRecord(config)) throw unreadable(`the kubelet on ${name} did not return its configuration`)
  return new Map(flattened(config))
}

async function configFiles(view: HostView): Promise<Settings | undefined> {
  const files = (await kubeletSetup(view))?.configFiles ?? []
  return files[0]?.document && new Map(files.flatMap(({ document }) => flattened(document)))
}

async function kubeletFlags(view: HostView): Promise<Settings | undefined> {
  const setup = await kubeletSetup(view)
  return setup?.commandLine.length ? new Map([...setup.flags.values()].map(({ name, value }) => [name, value])) : undefined
}

async function containerdSettings(view: HostView): Promise<Settings | undefined> {
  const text = await view.file(containerdConfig)
  return text === undefined ? undefined : new Map(tomlTables(text).flatMap((table) => flattened(table)))
}

async function kernelSettings(view: HostView): Promise<Settings> {
  const texts = await Promise.all(sysctls.map((key) => view.file(`/proc/sys/${key.replaceAll('.', '/')}`)))
  return new Map(sysctls.flatMap((key, at) => flattened(texts[at]?.trim().replace(/\s+/g, ' '), key)))
}
