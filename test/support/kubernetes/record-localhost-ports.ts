/**
 * Records the loopback addresses on which upstream's kube-proxy listens for NodePorts in nftables mode. Run it as root from the
 * repository, after `make update-kubernetes`:
 *
 *   node scripts/bundle.mjs test/support/kubernetes/record-localhost-ports.ts .upstream/record-ports.cjs
 *   unshare --net node .upstream/record-ports.cjs
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { kubernetesVersion } from '../../../src/api/version.js'
import { localhostServices, localNode } from '../../../src/proxy/testdata/localhost-services.js'
import { must } from '../programs.js'
import { binaryPath, upstreamOutput } from './binaries.js'
import { adminKubeconfig, ControlPlane } from './control-plane.js'

const settings = [[], ['primary'], ['all'], ['localhost'], ['primary', 'localhost'], ['all', 'localhost'], ['all', '127.0.0.1/32']]
const ranges = [['0.0.0.0/0'], ['127.0.0.0/8'], ['127.0.0.2/32'], ['::1/128'], ['0.0.0.0/1']]
const nodeIp = '192.0.2.1'
const kubeconfig = join(upstreamOutput, 'record-ports.kubeconfig')
const configFile = join(upstreamOutput, 'record-ports.json')

async function createObjects(): Promise<void> {
  const node = {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: localNode },
    status: { addresses: [{ type: 'InternalIP', address: nodeIp }] },
  }
  const items = localhostServices.flatMap(({ service, slices }) => [
    { apiVersion: 'v1', kind: 'Service', ...service },
    ...slices.map((slice) => ({ apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', ...slice })),
  ])
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [node, ...items] })
  await must('kubectl', [`--kubeconfig=${kubeconfig}`, 'create', '-f', '-'], { input })
}

/** Resolves when kube-proxy has written the rules of both IP families, which is after it has opened its listeners. */
async function untilSynced(): Promise<void> {
  for (let attempt = 0; attempt < 300; attempt++) {
    const metrics = await fetch('http://127.0.0.1:10249/metrics').then(
      (response) => response.text(),
      () => '',
    )
    if (metrics.match(/^kubeproxy_sync_proxy_rules_duration_seconds_count\S* [1-9]/gm)?.length === 2) return
    await setTimeout(100)
  }
  throw new Error('kube-proxy did not write its rules')
}

async function listenersWith(nodePortAddresses: readonly string[]): Promise<string[]> {
  const conntrack = { maxPerCore: 0, tcpEstablishedTimeout: '0s', tcpCloseWaitTimeout: '0s' }
  const fields = { mode: 'nftables', nodePortAddresses, hostnameOverride: localNode, clientConnection: { kubeconfig }, conntrack }
  writeFileSync(configFile, JSON.stringify({ apiVersion: 'kubeproxy.config.k8s.io/v1alpha1', kind: 'KubeProxyConfiguration', ...fields }))
  const proxy = spawn(binaryPath('kube-proxy'), [`--config=${configFile}`], { stdio: ['ignore', 'ignore', 'inherit'] })
  const exited = once(proxy, 'exit')
  try {
    await untilSynced()
    const sockets = await must('ss', ['--no-header', '--listening', '--numeric', '--tcp', '--udp', 'sport >= 30000 and sport <= 32767'])
    return (sockets.match(/\S+:\d{5}\b/g) ?? []).sort()
  } finally {
    proxy.kill()
    await exited
  }
}

async function main(): Promise<void> {
  // kube-proxy would change the rules of this machine.
  if (Object.keys(networkInterfaces()).length > 0) throw new Error('Run this program in a new network namespace, with "unshare --net".')
  await must('ip', ['link', 'set', 'lo', 'up'])
  await must('ip', ['address', 'add', `${nodeIp}/32`, 'dev', 'lo'])
  const flags = [`--advertise-address=${nodeIp}`]
  const plane = new ControlPlane((component) => [binaryPath(component), ...(component === 'kube-apiserver' ? flags : [])])
  try {
    await plane.prepare()
    await plane.startApi(1, '10.96.0.0/12,fd00::/112')
    writeFileSync(kubeconfig, adminKubeconfig(plane.urls[0] ?? ''), { mode: 0o600 })
    await createObjects()
    const cases = []
    for (const nodePortAddresses of [...settings, ...ranges])
      cases.push({ nodePortAddresses, listeners: await listenersWith(nodePortAddresses) })
    writeFileSync('src/proxy/testdata/localhost-listeners.json', `${JSON.stringify({ kubernetesVersion, cases }, null, 2)}\n`)
  } finally {
    await plane.close()
  }
}

void main()
