/** Addons of the new version; what an administrator has changed in their configuration stays. */
import type { UnknownObject } from '../../../api/object.js'
import { hasReason } from '../../../api/status.js'
import type { Deployment } from '../../../api/types/apps-v1.js'
import type { ConfigMap } from '../../../api/types/core-v1.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { parseStoredConfig } from '../../config/stored.js'
import { ensureObjects } from '../../objects/ensure.js'
import { addonPhase, dnsObjects } from '../init/addon.js'
import { type Phase, runPhases } from '../phase.js'
import type { UpgradeContext } from './context.js'

export const upgradeAddonPhase: Phase<UpgradeContext> = {
  name: 'addon',
  description: 'Upgrade the default addons',
  when: ({ isControlPlane }) => isControlPlane,
  phases: [
    {
      name: 'coredns',
      description: 'Upgrade the CoreDNS addon',
      when: ({ cluster }) => cluster.dns.disabled !== true,
      async run(context) {
        const { say } = context
        const client = await context.client()
        const wanted = dnsObjects(context, await presentReplicas(client))
        await ensureObjects(client, await withoutOwnCorefile(client, wanted))
        say('[addons] Applied essential addon: CoreDNS')
      },
    },
    {
      name: 'kube-proxy',
      description: 'Upgrade the kube-proxy addon and the built-in pod network',
      async run(context) {
        const found = await configMap(await context.client(), 'kube-proxy')
        const kubeProxy = parseStoredConfig(
          found?.data?.['config.conf'] ?? '{}',
          'ConfigMap kube-system/kube-proxy',
          'KubeProxyConfiguration',
        )
        await runPhases([addonPhase], { ...context, kubeProxy }, ['addon/coredns'])
      },
    },
  ],
}

async function configMap(client: Client, name: string): Promise<ConfigMap | undefined> {
  try {
    return await client.resource<ConfigMap>(resources.configMaps).get('kube-system', name)
  } catch (error) {
    if (hasReason(error, 'NotFound')) return undefined
    throw error
  }
}

async function withoutOwnCorefile(client: Client, wanted: readonly UnknownObject[]): Promise<readonly UnknownObject[]> {
  return (await configMap(client, 'coredns')) ? wanted.filter(({ kind }) => kind !== 'ConfigMap') : wanted
}

async function presentReplicas(client: Client): Promise<number | undefined> {
  const { items } = await client
    .resource<Deployment>(resources.deployments)
    .list({ namespace: 'kube-system', labelSelector: 'k8s-app=kube-dns' })
  return items[0]?.spec?.replicas
}
