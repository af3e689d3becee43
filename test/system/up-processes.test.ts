/** `quorate up --runtime process`: pods whose containers are processes of this user. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { freePorts } from '../../src/base/testdata/free-ports.js'
import type { E2eReport } from '../../src/e2e/e2e.js'
import { type TestCluster, upCluster } from '../support/cluster.js'
import { isOnPath } from '../support/programs.js'

const soon = { timeout: 20_000, interval: 100 }

describe.skipIf(!isOnPath('kubectl') || process.platform === 'win32')('quorate up --runtime process (skipped without kubectl)', () => {
  let cluster: TestCluster
  const pod = (name: string, container: object) =>
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name },
      spec: { containers: [{ name: 'main', image: 'any', ...container }], volumes: [{ name: 'site', configMap: { name: 'site' } }] },
    })
  beforeAll(async () => {
    cluster = await upCluster('processes', '--control-planes=1', '--runtime=process')
    await cluster.kubectl('create', 'configmap', 'site', '--from-literal=word=hello')
    const script = 'cat /site/word; echo; while :; do sleep 0.2; done'
    const readinessProbe = { exec: { command: ['test', '-s', '/site/word'] }, periodSeconds: 1 }
    const container = { command: ['sh', '-c', script], readinessProbe, volumeMounts: [{ name: 'site', mountPath: '/site' }] }
    await cluster.kubectlWith(pod('talks', container), 'create', '-f', '-')
    await cluster.kubectl('wait', 'pod/talks', '--for=condition=Ready', '--timeout=20s')
  }, 60_000)
  afterAll(async () => cluster?.remove())

  it('supports volumes, logs, exec and cp', async () => {
    expect(await cluster.kubectl('logs', 'talks')).toBe('hello\n')
    expect(await cluster.kubectl('exec', 'talks', '--', 'cat', '/site/word')).toBe('hello')
    const file = join(cluster.home, 'file')
    writeFileSync(file, 'from outside')
    await cluster.kubectl('cp', file, `talks:${file}.copy`)
    expect(await cluster.kubectl('exec', 'talks', '--', 'cat', `${file}.copy`)).toBe('from outside')
  })

  it("authenticates a process as its pod's ServiceAccount", async () => {
    const who = await cluster.kubectl('exec', 'talks', '--', 'kubectl', 'auth', 'whoami', '-o', 'jsonpath={.status.userInfo.username}')
    expect(who).toBe('system:serviceaccount:default:default')
  })

  it('passes quorate e2e, except for the checks that need a pod network', async () => {
    const { checks } = JSON.parse(await cluster.quorate('e2e', '-o', 'json')) as E2eReport
    const skipped = checks.filter(({ status }) => status !== 'passed').map(({ id }) => id)
    expect(skipped).toEqual(['same-node', 'cross-node', 'policy', 'cluster-ip', 'lookup'])
  }, 60_000)

  it('serves a LoadBalancer Service on the loopback address, and measures the process', async () => {
    const [port, containerPort] = await freePorts(2)
    const script = `require('http').createServer((_, response) => response.end('served')).listen(${containerPort}, '127.0.0.1')`
    const container = { command: [process.execPath, '-e', script], ports: [{ name: 'http', containerPort }] }
    await cluster.kubectlWith(pod('server', container), 'create', '-f', '-')
    await cluster.kubectl('label', 'pod/server', 'app=server')
    await cluster.kubectl('expose', 'pod/server', '--type=LoadBalancer', `--port=${port}`, '--target-port=http')
    const url = (await cluster.quorate('service', 'server')).trim()
    expect(url).toBe(`http://127.0.0.1:${port}`)
    await vi.waitFor(async () => expect(await (await fetch(url)).text()).toBe('served'), soon)
    if (process.platform === 'linux')
      await vi.waitFor(async () => expect(await cluster.kubectl('top', 'pod', 'server', '--no-headers')).toMatch(/ [1-9]\d+Mi/), soon)
  }, 60_000)

  it('reports that it cannot run an image', async () => {
    await cluster.kubectlWith(pod('imaged', {}), 'create', '-f', '-')
    const message = () => cluster.kubectl('get', 'pod', 'imaged', '-o', 'jsonpath={.status.containerStatuses[0].state.waiting.message}')
    await vi.waitFor(
      async () => expect(await message()).toContain('this node runs containers as host processes and cannot use images'),
      soon,
    )
  })
})
