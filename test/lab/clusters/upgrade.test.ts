/** Upgrades the default lab of the previous release by the steps in docs/guides/upgrading.md, while clients write to it. */
import { spawn } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { clusterIn } from '../../support/cluster.js'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { lostWrites, startLoad } from '../../support/hosts/load.js'
import { must } from '../../support/programs.js'
import { buildRelease, missingRelease, previousRelease } from '../../support/releases.js'

vi.setConfig({ testTimeout: 1_200_000, hookTimeout: 300_000 })
const why = missingRelease(previousRelease) ?? missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl', 'curl')

it.skipIf(why !== undefined)(`upgrades a lab of ${previousRelease} under load (skipped: ${why ?? 'no'})`, async () => {
  const lab = clusterIn(mkdtempSync(join(tmpdir(), 'quorate-upgraded-lab-')), 'upgraded')
  onTestFinished(() => lab.remove())
  const earlier = join(await buildRelease(previousRelease, lab.home), 'bin/quorate.js')
  const options = { env: { QUORATE_HOME: lab.home, KUBECONFIG: lab.kubeconfig, HOME: lab.home }, timeoutMs: 280_000 }
  await must(process.execPath, [earlier, 'up', lab.name, '--runtime=hosts', '--offline', '--api-port=0'], options)
  await must(process.execPath, [earlier, 'down', lab.name], options)
  await lab.quorate('up', lab.name)

  const load = await startLoad({ spawn: ([program = '', ...args]) => spawn(program, args) }, lab.kubeconfig, 'upgrade')
  await lab.quorate('ssh', 'cp-1', '--', 'quorate upgrade apply --yes')
  for (const node of ['cp-2', 'cp-3', 'worker-1', 'worker-2']) await lab.quorate('ssh', node, '--', 'quorate upgrade node')
  for (const addon of ['daemonset/kube-proxy', 'deployment/coredns'])
    await lab.kubectl('rollout', 'status', '-n', 'kube-system', addon, '--timeout=110s')
  const report = await load.stop()
  const { acknowledged, failures, longestMs } = report
  console.log(`${acknowledged.length} writes, ${failures.length} failures, longest write ${Math.round(longestMs)} ms`)

  expect(await lostWrites(lab, report)).toEqual([])
  const errorResponses = failures.filter(({ fault }) => /^\d{3} /.test(fault))
  expect(errorResponses).toEqual([])
  // A connection cannot follow the virtual IP, so each of the four clients may repeat one write for each control plane node.
  expect(new Set(failures.map(({ name }) => name)).size, JSON.stringify(failures)).toBeLessThanOrEqual(4 * 3)
  expect(await lab.quorate('ssh', 'cp-1', '--', 'quorate upgrade plan')).toContain('All nodes are up to date')
  for (const node of ['cp-1', 'cp-2', 'cp-3'])
    await lab.quorate(
      'ssh',
      node,
      '--',
      'systemctl is-active quorate-auto-backup.timer && systemctl is-active quorate-auto-certificates.timer',
    )
  const backUp = 'systemctl start quorate-auto-backup.service && ls /var/backups/quorate-auto/*'
  expect(await lab.quorate('ssh', 'cp-2', '--', backUp)).toContain('etcd.db')
  await lab.quorate('e2e')
})
