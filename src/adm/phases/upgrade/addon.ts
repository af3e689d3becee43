/** Upgrades the addons that the cluster has, and never installs one. It keeps the administrator's edits and earlier patches. */
import type { KubeObject } from '../../../api/object.js'
import { networkName } from '../../../network/manifests.js'
import { localUrl } from '../../kubeconfigs/kubeconfigs.js'
import { withRecord } from '../../objects/applied.js'
import { ensureObjects, findObject } from '../../objects/ensure.js'
import { installedBackend } from '../../objects/network-backend.js'
import { objectChange, type Workload } from '../../upgrade/addons.js'
import { assertNoConflicts, type Change } from '../../upgrade/edits.js'
import { cannotApply } from '../../upgrade/fixed-settings.js'
import { readSharedChange } from '../../upgrade/shared-configuration.js'
import { dnsObjects, kubeProxyObjects, networkObjects, serverOfNodes } from '../init/addon.js'
import type { Phase } from '../phase.js'
import type { UpgradeContext } from './context.js'

interface AddonChange {
  /** The reason why the addon stays as it is. */
  readonly skipped?: string
  readonly objects: readonly KubeObject[]
  readonly changes: readonly Change[]
}

interface Addon {
  readonly name: string
  readonly description: string
  readonly applied: string
  /** Reads the cluster and changes nothing. */
  changeOf(context: UpgradeContext): Promise<AddonChange>
}

const addons: readonly Addon[] = [
  { name: 'coredns', description: 'Upgrade the CoreDNS addon', applied: 'essential addon: CoreDNS', changeOf: dnsChange },
  { name: 'kube-proxy', description: 'Upgrade the kube-proxy addon', applied: 'essential addon: kube-proxy', changeOf: kubeProxyChange },
  { name: 'network', description: 'Upgrade the built-in pod network', applied: 'addon: pod network', changeOf: networkChange },
]

export const upgradeAddonPhase: Phase<UpgradeContext> = {
  name: 'addon',
  description: 'Upgrade the addons that are installed',
  when: ({ isControlPlane }) => isControlPlane,
  phases: addons.map(({ name, description, applied, changeOf }) => ({
    name,
    description,
    async run(context) {
      const { skipped, objects, changes } = await changeOf(context)
      if (skipped) return context.print(`[upgrade/addon] Skipping the addon/${name} phase. ${skipped}`)
      assertNoConflicts(changes)
      await ensureObjects(await context.client(), objects)
      context.print(`[addons] Applied ${applied}`)
    },
  })),
}

/** Returns the changes of the addons whose phases run. Throws QuorateError BadConfig if a change cannot be applied. */
export async function addonChanges(context: UpgradeContext, runs: (phase: string) => boolean): Promise<Change[]> {
  const upgraded = addons.filter(({ name }) => context.isControlPlane && runs(`addon/${name}`))
  return (await Promise.all(upgraded.map(({ changeOf }) => changeOf(context)))).flatMap(({ changes }) => changes)
}

async function dnsChange(context: UpgradeContext): Promise<AddonChange> {
  return context.cluster.dns.disabled ? skip(disabledBy('dns')) : withEdits(context, dnsObjects(context))
}

async function kubeProxyChange(context: UpgradeContext): Promise<AddonChange> {
  const { cluster, proxyConfig } = context
  if (cluster.proxy.disabled) return skip(disabledBy('proxy'))
  const shared = proxyConfig ?? (await readSharedChange(await context.client(), 'KubeProxyConfiguration', cluster, undefined))
  const generated = kubeProxyObjects({ ...context, kubeProxy: shared?.document ?? context.given?.kubeProxy ?? {} })
  // Without a known file, the next one is compared with the defaults.
  const wanted = generated.map((object) =>
    shared && object.kind === 'ConfigMap' ? withRecord(object, { given: shared.given ?? {} }) : object,
  )
  const addon = await withEdits(context, wanted)
  if (!addon.skipped) return { ...addon, changes: [...(shared ? [shared] : []), ...addon.changes] }
  if (shared?.isChanged) throw cannotApply([`KubeProxyConfiguration cannot change. ${addon.skipped}`], [shared])
  return addon
}

async function networkChange(context: UpgradeContext): Promise<AddonChange> {
  const backend = await installedBackend(await context.client())
  return backend ? withEdits(context, networkObjects(context, backend)) : skip(`DaemonSet kube-system/${networkName} does not exist.`)
}

/** The addon's workload is the last of `wanted`. */
async function withEdits(context: UpgradeContext, wanted: readonly KubeObject[]): Promise<AddonChange> {
  const client = await context.client()
  const installed = await Promise.all(wanted.map((object) => findObject(client, object)))
  const [own, workload] = [wanted.at(-1) as Workload, installed.at(-1) as Workload | undefined]
  const { kind, metadata } = own
  if (!workload) return skip(`${kind} kube-system/${metadata.name} does not exist.`)
  // An image that --patches sets is no replacement.
  if (metadata.name !== networkName && !runsQuorate(workload) && runsQuorate(own))
    return skip(
      `${kind} kube-system/${metadata.name} does not run Quorate's image. To replace it, run "quorate init phase addon ${metadata.name}" with the cluster's configuration.`,
    )
  // Before its first endpoint, the cluster had only this node's address.
  const ownServers = [serverOfNodes(context), localUrl(context.init.localAPIEndpoint)]
  const results = wanted.map((object, at) => objectChange(installed[at], object, ownServers))
  return { objects: results.flatMap(({ object }) => object ?? []), changes: results.flatMap(({ change }) => change ?? []) }
}

function runsQuorate({ spec }: Workload): boolean {
  return spec?.template.spec?.containers.some(({ image }) => image?.startsWith('quorate/')) === true
}

function skip(skipped: string): AddonChange {
  return { skipped, objects: [], changes: [] }
}

function disabledBy(section: string): string {
  return `The addon is disabled by ${section}.disabled in ConfigMap kube-system/kubeadm-config.`
}
