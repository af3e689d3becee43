/**
 * Upgrades the addons that the cluster has, and never installs one. Changes that an administrator has made to their configuration are kept.
 */
import type { GroupVersionResource, KubeObject } from '../../../api/object.js'
import { ignoreNotFound } from '../../../api/status.js'
import type { DaemonSet, Deployment } from '../../../api/types/apps-v1.js'
import type { ConfigMap } from '../../../api/types/core-v1.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { networkName } from '../../../network/manifests.js'
import { parseStoredConfig } from '../../config/stored.js'
import { ensureObjects } from '../../objects/ensure.js'
import { installedBackend } from '../../objects/network-backend.js'
import { dnsObjects, installNetwork, kubeProxyObjects } from '../init/addon.js'
import type { Phase } from '../phase.js'
import type { UpgradeContext } from './context.js'

type Workload = Deployment | DaemonSet

export const upgradeAddonPhase: Phase<UpgradeContext> = {
  name: 'addon',
  description: 'Upgrade the addons that are installed',
  when: ({ isControlPlane }) => isControlPlane,
  phases: [
    {
      name: 'coredns',
      description: 'Upgrade the CoreDNS addon',
      async run(context) {
        if (context.cluster.dns.disabled) return skip(context, 'coredns', disabledBy('dns'))
        const client = await context.client()
        const installed = await find<Deployment>(client, resources.deployments, 'coredns')
        if (!installed) return skip(context, 'coredns', missing('Deployment', 'coredns'))
        const wanted = dnsObjects(context, installed.spec?.replicas)
        if (isReplacement(installed, wanted)) return skip(context, 'coredns', replaced('Deployment', 'coredns'))
        const hasCorefile = (await find(client, resources.configMaps, 'coredns')) !== undefined
        await ensureObjects(client, hasCorefile ? wanted.filter(({ kind }) => kind !== 'ConfigMap') : wanted)
        context.print('[addons] Applied essential addon: CoreDNS')
      },
    },
    {
      name: 'kube-proxy',
      description: 'Upgrade the kube-proxy addon',
      async run(context) {
        if (context.cluster.proxy.disabled) return skip(context, 'kube-proxy', disabledBy('proxy'))
        const client = await context.client()
        const installed = await find<DaemonSet>(client, resources.daemonSets, 'kube-proxy')
        if (!installed) return skip(context, 'kube-proxy', missing('DaemonSet', 'kube-proxy'))
        if (isReplacement(installed, kubeProxyObjects(context))) return skip(context, 'kube-proxy', replaced('DaemonSet', 'kube-proxy'))
        const text = (await find<ConfigMap>(client, resources.configMaps, 'kube-proxy'))?.data?.['config.conf'] ?? '{}'
        const kubeProxy = parseStoredConfig(text, 'ConfigMap kube-system/kube-proxy', 'KubeProxyConfiguration')
        await ensureObjects(client, kubeProxyObjects({ ...context, kubeProxy }))
        context.print('[addons] Applied essential addon: kube-proxy')
      },
    },
    {
      name: 'network',
      description: 'Upgrade the built-in pod network',
      async run(context) {
        const backend = await installedBackend(await context.client())
        if (backend === undefined) return skip(context, 'network', missing('DaemonSet', networkName))
        await installNetwork(context, backend)
      },
    },
  ],
}

function skip({ print }: UpgradeContext, addon: string, reason: string): void {
  print(`[upgrade/addon] Skipping the addon/${addon} phase. ${reason}`)
}

function disabledBy(section: string): string {
  return `The addon is disabled by ${section}.disabled in ConfigMap kube-system/kubeadm-config.`
}

function missing(kind: string, name: string): string {
  return `${kind} kube-system/${name} does not exist.`
}

function replaced(kind: string, name: string): string {
  return `${kind} kube-system/${name} does not run Quorate's image. To replace it, run "quorate init phase addon ${name}" with the cluster's configuration.`
}

/** Returns whether the administrator runs another image under the addon's name. An image that --patches sets does not count. */
function isReplacement(installed: Workload, wanted: readonly KubeObject[]): boolean {
  const runsQuorate = ({ spec }: Workload): boolean =>
    spec?.template?.spec?.containers.some(({ image }) => image?.startsWith('quorate/')) === true
  return !runsQuorate(installed) && wanted.some((object) => runsQuorate(object as Workload))
}

function find<T extends KubeObject>(client: Client, resource: GroupVersionResource, name: string): Promise<T | undefined> {
  return ignoreNotFound(client.resource<T>(resource).get('kube-system', name))
}
