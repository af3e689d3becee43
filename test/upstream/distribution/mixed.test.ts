/** Clusters in which one node runs Quorate and the other runs upstream Kubernetes, built as docs/guides/upstream-labs.md describes. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { kubernetesVersion } from '../../../src/api/version.js'
import { demoImage } from '../../../src/manifests/images.js'
import { expectE2ePasses, kubeletVersions, labNamed, soon, type TestLab, timeoutMs, untilSettled, upLab } from './labs.js'

vi.setConfig({ testTimeout: timeoutMs, hookTimeout: timeoutMs })

const ownVersion = expect.stringContaining(`${kubernetesVersion}+quorate.`)
const upstreamVersion = expect.stringMatching(/^v1\.34\.\d+$/)
const removeDropIn = 'rm /usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf'

let lab: TestLab
let printedByUp: string

beforeEach(async () => {
  lab = labNamed('mixed')
  printedByUp = await upLab(lab, '1.34', '--no-init', '--control-planes=1', '--workers=1')
})
afterEach(() => lab?.remove())

async function join(installer: string, joiner: string): Promise<void> {
  const command = await lab.ssh('cp-1', `${installer} token create --print-join-command`)
  await lab.ssh('worker-1', command.replace(/^\S+/, joiner))
  await lab.quorate('kubeconfig', '--merge')
  await untilSettled(lab)
}

async function expectMetrics(): Promise<void> {
  await vi.waitFor(async () => expect(await lab.kubectl('top', 'nodes')).toMatch(/cp-1 +\d+m.*\nworker-1 +\d+m/), soon)
}

/** `script` gives kubectl the terminal that `-t` needs. */
async function expectAttachAndTerminal(): Promise<void> {
  await lab.kubectl('run', 'shell', `--image=${demoImage}`, '--stdin', '--attach=false', '--command', '--', 'sh')
  await lab.kubectl('wait', '--for=condition=Ready', 'pod/shell', '--timeout=100s')
  expect(await lab.ssh('cp-1', "script -qec 'kubectl exec -it shell -- tty' /dev/null")).toContain('/dev/pts/')
  expect(await lab.ssh('cp-1', "echo 'expr 6 \\* 7; exit' | kubectl attach -qi shell")).toBe('42\n')
}

describe('a mixed cluster', () => {
  it('passes quorate e2e with an upstream kubelet on a Quorate control plane', async () => {
    await lab.ssh('cp-1', `${removeDropIn}; quorate init --pod-network-cidr 10.244.0.0/16 --ignore-preflight-errors=NumCPU,Mem`)
    await lab.ssh('cp-1', 'kubectl apply -f /opt/kubernetes/addons/storage.yaml -f /opt/kubernetes/addons/metrics-server.yaml')
    await join('quorate', 'kubeadm')
    expect(await kubeletVersions(lab)).toEqual({ 'cp-1': ownVersion, 'worker-1': upstreamVersion })
    await expectE2ePasses(lab)
    await expectMetrics()
    await expectAttachAndTerminal()
  })

  it('passes quorate e2e with a Quorate node on an upstream control plane', async () => {
    const commands = printedByUp.match(/^ {2}(kubeadm|kubectl) .*$/gm) ?? []
    expect(commands).toHaveLength(2)
    await lab.ssh('cp-1', commands.join('\n'))
    await lab.ssh('worker-1', removeDropIn)
    await join('kubeadm', 'quorate')
    expect(await kubeletVersions(lab)).toEqual({ 'cp-1': upstreamVersion, 'worker-1': ownVersion })
    await expectE2ePasses(lab)
    await expectMetrics()
    await expectAttachAndTerminal()
  })
})
