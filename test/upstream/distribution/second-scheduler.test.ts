/** Runs upstream's kube-scheduler as a second scheduler on a Quorate cluster, as docs/guides/scheduling.md describes. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { kubernetesMinor } from '../../../src/api/version.js'
import { type TestCluster, upCluster } from '../../support/cluster.js'
import { binaryPath, buildBinaries } from '../../support/kubernetes/binaries.js'
import { soon } from './local-cluster.js'
import { upstreamEnvironment } from './releases.js'

function schedulerBinary(): string {
  const directory = upstreamEnvironment(`1.${kubernetesMinor}`).QUORATE_KUBERNETES_DIR
  if (directory) return join(directory, 'kube-scheduler')
  buildBinaries(['kube-scheduler'])
  return binaryPath('kube-scheduler')
}

/** Grants the permissions of kubernetes.io's "Configure Multiple Schedulers", and returns a kubeconfig of the ServiceAccount. */
async function authorize(cluster: TestCluster): Promise<string> {
  const run = (line: string) => cluster.kubectl('--namespace=kube-system', ...line.split(' '))
  const subject = '--serviceaccount=kube-system:second'
  await run('create serviceaccount second')
  for (const role of ['kube-scheduler', 'volume-scheduler'])
    await run(`create clusterrolebinding second-as-${role} --clusterrole=system:${role} ${subject}`)
  await run('create role second-lease --verb=get,update --resource=leases --resource-name=second')
  await run(`create rolebinding second-lease --role=second-lease ${subject}`)
  const kubeconfig = JSON.parse(await run('config view --minify --flatten -o json'))
  kubeconfig.users[0].user = { token: (await run('create token second')).trim() }
  const path = join(cluster.home, 'second.conf')
  writeFileSync(path, JSON.stringify(kubeconfig), { mode: 0o600 })
  return path
}

test("upstream's scheduler places its pods next to Quorate's", { timeout: 30 * 60_000 }, async () => {
  const binary = schedulerBinary()
  const cluster = await upCluster('second', '--control-planes=1', '--workers=1')
  onTestFinished(() => cluster.remove())
  const field = (object: string, path: string, ...flags: string[]) => cluster.kubectl('get', object, '-o', `jsonpath={${path}}`, ...flags)
  const cpu = await field('node/worker-1', '.status.allocatable.cpu')
  const create = (name: string, schedulerName: string, requests = {}) => {
    const spec = { schedulerName, containers: [{ name: 'main', image: 'app', resources: { requests } }] }
    return cluster.kubectl('run', name, '--image=app', `--overrides=${JSON.stringify({ spec })}`)
  }
  const untilReady = (name: string) => cluster.kubectl('wait', `pod/${name}`, '--for=condition=Ready', '--timeout=120s')
  const failures = async () => {
    const { causes } = JSON.parse((await cluster.tryQuorate('doctor', '-o', 'json')).stdout)
    return causes.filter(({ isRisk }) => !isRisk).map(({ cause }) => cause)
  }

  await create('theirs', 'second', { cpu })
  await create('ours', 'default-scheduler')
  await untilReady('ours')
  await vi.waitFor(async () => expect(await failures()).toEqual(['no scheduler named second is scheduling the pods that specify it']), {
    ...soon,
    interval: 15_000,
  })
  expect(await field('pod/theirs', '.status.conditions')).toBe('')

  const config = join(cluster.home, 'second.json')
  const settings = {
    apiVersion: 'kubescheduler.config.k8s.io/v1',
    kind: 'KubeSchedulerConfiguration',
    clientConnection: { kubeconfig: await authorize(cluster) },
    leaderElection: { resourceName: 'second' },
    profiles: [{ schedulerName: 'second' }],
  }
  writeFileSync(config, JSON.stringify(settings))
  const scheduler = spawn(binary, [`--config=${config}`, '--secure-port=0'], { stdio: ['ignore', 'ignore', 'pipe'] })
  const closed = once(scheduler, 'close')
  let log = ''
  scheduler.stderr.on('data', (chunk) => void (log += chunk))
  onTestFinished(async () => {
    scheduler.kill()
    await closed
  })
  await untilReady('theirs')
  expect(await field('lease/second', '.spec.holderIdentity', '--namespace=kube-system')).not.toBe('')
  const reporter = () => field('events', '.items[*].reportingComponent', '--field-selector=involvedObject.name=theirs,reason=Scheduled')
  await vi.waitFor(async () => expect(await reporter()).toBe('second'), soon)
  expect(await failures()).toEqual([])

  await create('late', 'default-scheduler', { cpu: '1' })
  await vi.waitFor(async () => expect(await field('pod/late', '.status.conditions[0].message')).toContain('1 Insufficient cpu'), soon)
  await cluster.kubectl('delete', 'pod/theirs')
  await untilReady('late')
  // It logs one error about its own options at every start.
  expect(log.match(/^E\d{4} (?!.* options\.go).*/gm)).toBeNull()
})
