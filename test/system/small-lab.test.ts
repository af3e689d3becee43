/** `quorate up --runtime hosts` with two hosts. `make test-lab` covers failures and the rest of a lab's life. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { demoImage } from '../../src/local/providers/hosts/software/demo-image.js'
import { upCluster } from '../cluster.js'
import { missingForHosts } from '../hosts/hosts.js'

const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl', 'curl')

it.skipIf(why !== undefined)(`builds, uses and deletes a lab (skipped: ${why ?? 'no'})`, { timeout: 300_000 }, async () => {
  const lab = await upCluster('small', '--runtime=hosts', '--offline', '--control-planes=1', '--workers=1', '--zones=east')
  onTestFinished(() => lab.remove())
  const status = async () => JSON.parse(await lab.quorate('status', '-o', 'json'))
  expect(await status()).toMatchObject({ state: 'Running', nodes: [{ ready: true }, { ready: true, zone: 'east' }] })

  await lab.kubectl('run', 'web', `--image=${demoImage}`, '--port=80', '--expose')
  const fetchWeb = () => lab.kubectl('exec', 'web', '--', 'timeout', '10', 'wget', '-qO-', 'http://web')
  expect((await vi.waitFor(fetchWeb, { timeout: 90_000, interval: 500 })).trim()).toBe('web')

  await lab.kubectl('expose', 'pod/web', '--name=public', '--type=LoadBalancer')
  const url = (await lab.quorate('service', 'public')).trim()
  await vi.waitFor(async () => expect((await (await fetch(url)).text()).trim()).toBe('web'), { timeout: 30_000, interval: 500 })
  expect(await lab.kubectl('top', 'node', 'worker-1', '--no-headers')).toMatch(/^worker-1 +\d+m +\d+% +[1-9]\d*Mi/)

  const reachApi = async () => (await lab.tryQuorate('ssh', 'worker-1', '--', 'curl', '-skm', '3', 'https://10.89.0.5:6443/livez')).code
  await lab.quorate('partition', 'worker-1')
  expect(await reachApi()).not.toBe(0)
  await lab.quorate('heal')
  await vi.waitFor(async () => expect(await reachApi()).toBe(0), { timeout: 30_000, interval: 500 })

  await lab.quorate('delete', 'small')
  expect(existsSync(join(lab.home, 'clusters/small'))).toBe(false)
})
