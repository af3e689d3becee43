/** Checks that the cluster comes back without help after a reboot and after a power cut. */
import assert from 'node:assert/strict'
import type { KubeObject } from '../../../../src/api/object.js'
import { Api } from '../api.js'
import { assertFiles } from '../cgroups.js'
import type { Guest } from '../guest.js'
import { eventually } from '../waiting.js'
import { assertNoRestarts, untilSystemPodsReady } from './cluster.js'
import { assertLimits } from './limits.js'
import { reachService } from './service.js'

const configMaps = '/api/v1/namespaces/default/configmaps'
const writesBeforeCut = 50

export async function reboot(controlPlane: Guest, worker: Guest): Promise<void> {
  await Promise.all([controlPlane.shutDown(), worker.shutDown()])
  await assertRecovery(controlPlane, worker)
}

export async function cutPower(controlPlane: Guest, worker: Guest): Promise<void> {
  const api = await Api.connect(controlPlane)
  const acknowledged: string[] = []
  let cut: Promise<unknown> | undefined
  const write = async (writer: string) => {
    for (let count = 0; !cut; count++) {
      const name = `${writer}-${count}`
      try {
        await api.kubectl(
          ['create', `--raw=${configMaps}`, '-f', '-'],
          JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } }),
        )
        acknowledged.push(name)
      } catch (error) {
        if (!cut) throw error
      }
      if (acknowledged.length >= writesBeforeCut) cut ??= Promise.all([controlPlane.cutPower(), worker.cutPower()])
    }
  }
  await Promise.all(['a', 'b', 'c', 'd'].map(write))
  await cut

  const { items } = await (await assertRecovery(controlPlane, worker)).get<{ items: KubeObject[] }>(configMaps)
  const stored = new Set(items.map(({ metadata }) => metadata.name))
  assert.deepEqual(
    acknowledged.filter((name) => !stored.has(name)),
    [],
  )
  console.log(`  All ${acknowledged.length} acknowledged writes are stored.`)
}

async function assertRecovery(controlPlane: Guest, worker: Guest): Promise<Api> {
  await Promise.all([controlPlane.start(), worker.start()])
  const api = await Api.connect(controlPlane)
  for (const name of ['web', 'client'])
    await api.untilPod(name, ({ status }) => status?.containerStatuses?.[0]?.restartCount === 1 && status.containerStatuses[0].ready)
  await reachService(api)
  await untilSystemPodsReady(api)
  for (const guest of [controlPlane, worker])
    await assertFiles(guest, '/proc/sys/net', { 'ipv4/ip_forward': '1', 'bridge/bridge-nf-call-iptables': '1' })
  await assertLimits(api, controlPlane, 'client')
  await assertLimits(api, worker, 'web')
  await assertNoRestarts(api, 1)
  return api
}

export async function loseModule(controlPlane: Guest, worker: Guest): Promise<void> {
  const api = await Api.connect(controlPlane)
  await worker.shell('rm "$(modinfo -n br_netfilter)"; rmmod br_netfilter')
  const pods = ['pods', '-n', 'kube-system', '-l', 'k8s-app=quorate-network', `--field-selector=spec.nodeName=${worker.name}`]
  await api.kubectl(['delete', ...pods])
  await eventually(async () => {
    const pod = (await api.kubectl(['get', ...pods, '-o', 'name'])).trim()
    assert.match(await api.kubectl(['logs', '-n', 'kube-system', pod]), /modprobe: ERROR.*br_netfilter/)
  })
}
