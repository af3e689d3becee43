/** Runs every block of the CA rotation page in order. The paragraph before a block says on which nodes. */
import { expect, it, vi } from 'vitest'
import { scaled } from '../../../src/base/timeout-scale.js'
import { demoImage } from '../../../src/manifests/images.js'
import { parsePage } from '../../docs/pages.js'
import { stepsOf } from '../../platforms/stock/guide.js'
import { clusterForTest } from '../../support/cluster-for-test.js'
import { missingForHosts } from '../../support/hosts/hosts.js'

const page = 'hosts/rotating-the-ca.md'
const headings = ['Creating the new CA', 'Trusting both CAs', 'Issuing new certificates', 'Dropping the old CA']
const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'systemctl', 'curl', 'openssl')
const soon = { timeout: scaled(120_000), interval: 2_000 }

const controlPlanes = ['cp-1', 'cp-2', 'cp-3']
const places: Readonly<Record<string, readonly string[]>> = {
  'On one control plane node': ['cp-1'],
  'On each control plane node': controlPlanes,
  'On each node': [...controlPlanes, 'worker-1'],
}

it('covers every block of the page', () => {
  const scripts = headings.flatMap((heading) => stepsOf(page, heading)).map(({ script }) => script)
  expect(scripts).toEqual(parsePage(`docs/${page}`).blocks.map(({ text }) => text))
})

it.skipIf(why !== undefined)(`rotates the CA as the page says (skipped: ${why ?? 'no'})`, { timeout: 1_800_000 }, async () => {
  const lab = clusterForTest('rotation')
  const on = (node: string, script: string) => lab.quorate('ssh', node, '--', 'bash', '-e', '-c', script)
  const kubectl = (args: string) => on('cp-1', `kubectl --kubeconfig /etc/kubernetes/admin.conf ${args}`)
  const copy = async (directory: string, node: string) =>
    on(node, `echo ${await on('cp-1', `tar -cz -C /root ${directory} | base64 -w0`)} | base64 -d | tar -xz -C /root`)
  const whoIs = (file: string) =>
    on('cp-1', `kubectl --kubeconfig ${file} --certificate-authority /etc/kubernetes/pki/ca.crt auth whoami 2>&1 || true`)
  const startPod = async (name: string) => {
    await vi.waitFor(() => kubectl(`run ${name} --image ${demoImage}`), soon)
    await kubectl(`wait --for=condition=Ready pod/${name} --timeout=${soon.timeout}ms`)
  }
  const containerOf = (name: string) => kubectl(`get pod ${name} -o jsonpath='{.status.containerStatuses[0].containerID}'`)
  async function follow(heading: string): Promise<void> {
    for (const { intro, script } of stepsOf(page, heading)) {
      const nodes = places[intro.split(',')[0] ?? '']
      if (!nodes) throw new Error(`this paragraph does not say where to run its commands: ${intro}`)
      for (const node of nodes) await on(node, script)
    }
  }

  const size = [`--control-planes=${controlPlanes.length}`, '--workers=1']
  await lab.quorate('up', lab.name, '--driver=namespaces', '--offline', '--api-port=0', ...size)
  await on('cp-1', 'quorate kubeconfig user --client-name former > /root/former.conf')
  await startPod('before')
  const container = await containerOf('before')

  await follow('Creating the new CA')
  for (const node of [...controlPlanes.slice(1), 'worker-1']) await copy('rotation', node)
  for (const node of controlPlanes.slice(1)) await copy('new-ca', node)
  await follow('Trusting both CAs')
  await follow('Issuing new certificates')
  await vi.waitFor(async () => expect(await whoIs('/root/former.conf')).toMatch(/Username +former/), soon)
  await follow('Dropping the old CA')

  expect(await whoIs('/root/jane.conf')).toMatch(/Username +jane/)
  expect(await whoIs('/root/former.conf')).toContain('Unauthorized')
  const newCa = await on('cp-1', 'cat /root/rotation/new.crt')
  await vi.waitFor(async () => expect(await kubectl(`get configmap kube-root-ca.crt -o jsonpath='{.data.ca\\.crt}'`)).toBe(newCa), soon)
  await startPod('after')
  // The API server and the kubelet must accept each other for this.
  await kubectl('logs after')
  expect(await containerOf('before')).toBe(container)

  // This gives the lab's own kubeconfig the new credentials.
  await lab.quorate('up', lab.name)
  await lab.quorate('node', 'add', '--control-plane')
  await vi.waitFor(() => lab.quorate('doctor'), soon)
})
