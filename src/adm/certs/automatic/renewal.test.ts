import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { dayMs } from '../../../base/duration.js'
import { realClock } from '../../../base/real-clock.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { createCa, createLeaf } from '../../../pki/certificates.js'
import { keyPairError } from '../../../pki/key-pair.js'
import { isValidAt, storedPair, storePair } from '../../../pki/key-pair-store.js'
import { createKubeconfig, kubeconfigText } from '../../../pki/kubeconfig.js'
import { defaultCluster } from '../../config/defaults.js'
import { type NodeFiles, nodeFiles } from '../../machine/node-files.js'
import { recordConfiguration } from '../../manifests/applied.js'
import { embeddedCertificate } from '../expiration.js'
import { writePair } from '../pair-files.js'
import { planRenewal } from './plan.js'
import { parseRecord, recordPath } from './record.js'
import { renewDueCertificates, type RenewingNode } from './renewal.js'
import { kubeconfigReaders } from './restart.js'
import { followLifetime, schedulePath } from './schedule.js'
import { runRenewalTask } from './task.js'

const pki = '/etc/kubernetes/pki'
const serving = `${pki}/apiserver.crt`
const scheduler = '/etc/kubernetes/scheduler.conf'
const startMs = Date.UTC(2030, 0, 1)
const yearMs = 365 * dayMs

function emptyHost(): NodeFiles {
  const root = mkdtempSync(join(tmpdir(), 'quorate-renewal-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  return nodeFiles(root)
}

/** Returns a node whose certificates were issued at `startMs`. `runAt` takes the number of lifetimes since then. */
async function newNode({ validityMs = yearMs, caDays = 3650 } = {}) {
  const files = emptyHost()
  const ca = await createCa('kubernetes', { nowMs: startMs, days: caDays })
  const dates = { nowMs: startMs, days: validityMs / dayMs }
  writePair(files, `${pki}/ca`, ca)
  const names = { commonName: 'kube-apiserver', dnsNames: ['api.example'], ipAddresses: ['192.0.2.1'] }
  writePair(files, `${pki}/apiserver`, await createLeaf(ca, { ...names, usages: ['server'], ...dates }))
  const kubeconfig = async (user: string) =>
    kubeconfigText(await createKubeconfig({ ca, server: 'https://127.0.0.1:1', user, groups: ['mine'], ...dates }))
  files.write(scheduler, `# My comment\n${await kubeconfig('system:kube-scheduler')}`)
  files.write('/etc/kubernetes/kubelet.conf', await kubeconfig('system:node:cp-1'))
  const release = vi.fn(async () => undefined)
  const takeTurn = vi.fn<RenewingNode['takeTurn']>(async () => ({ release }))
  const restart = vi.fn(async () => undefined)
  const waitForKubeconfigReaders = vi.fn(async () => undefined)
  const printed: string[] = []
  const print = (line: string) => void printed.push(line)
  const runAt = (lifetimes: number, through = files) => {
    const clock = new VirtualClock(startMs + lifetimes * validityMs)
    const node = { files: through, clock, print, takeTurn, restartKubeconfigReaders: restart, waitForKubeconfigReaders }
    return renewDueCertificates(node, { certificatesDir: pki, validityMs })
  }
  const text = (path: string) => files.read(path) ?? ''
  /** Returns the end of the serving certificate, in lifetimes. */
  const end = () => (Date.parse(new X509Certificate(text(serving)).validTo) - startMs) / validityMs
  const kubeletPair = () => storedPair(files.locate('/var/lib/kubelet/pki'), 'kubelet-client')
  return { files, ca, runAt, text, end, kubeletPair, takeTurn, release, restart, waitForKubeconfigReaders, printed }
}

describe('the time of a renewal', () => {
  it.each([yearMs, 120_000])('is the middle of a lifetime of %i ms, again and again', async (validityMs) => {
    const { runAt, end, restart } = await newNode({ validityMs })
    for (const round of [0, 1, 2]) {
      await runAt(round * 0.6 + 0.45)
      expect(restart).toHaveBeenCalledTimes(round)
      expect(await runAt(round * 0.6 + 0.6)).toEqual([])
      expect(end()).toBeCloseTo(round * 0.6 + 1.6)
    }
  })

  it.each([
    ["it is another node's turn", async () => undefined],
    ['the API fails', () => Promise.reject(new Error('down'))],
  ])('is delayed while %s, until the last quarter', async (_why, outcome) => {
    const { runAt, end, takeTurn } = await newNode()
    takeTurn.mockImplementation(outcome)
    await runAt(0.7)
    expect(end()).toBe(1)
    await runAt(0.8)
    expect(end()).toBeCloseTo(1.8)
  })

  it('takes no turn while nothing is due', async () => {
    const { runAt, takeTurn, printed } = await newNode()
    await runAt(0.5)
    expect([takeTurn.mock.calls, printed]).toEqual([[], []])
  })

  it('says why it has no turn, and nothing if it has one', async () => {
    const { runAt, takeTurn, printed } = await newNode()
    takeTurn.mockResolvedValueOnce(undefined).mockRejectedValueOnce(new Error('down'))
    for (const lifetimes of [0.75, 0.8, 1.4]) await runAt(lifetimes)
    expect(printed.filter((line) => line.startsWith('The renewal'))).toEqual([
      'The renewal waits for the next run, because another node is renewing its certificates',
      'The renewal cannot wait, although the API does not show whether another node is renewing: down',
    ])
  })

  it('follows the certificate with the shortest lifetime', async () => {
    const { files, ca } = await newNode()
    const planAt = (nowMs: number) => planRenewal(files, { certificatesDir: pki, validityMs: yearMs }, nowMs)
    expect(planAt(startMs).shortestLifetimeMs).toBe(yearMs)
    const nowMs = startMs + 0.6 * yearMs
    expect(planAt(nowMs).isUrgent).toBe(false)
    writePair(
      files,
      `${pki}/apiserver`,
      await createLeaf(ca, { commonName: 'api', usages: ['server'], nowMs: nowMs - 9 * dayMs, days: 10 }),
    )
    expect(planAt(nowMs)).toMatchObject({ isUrgent: true, shortestLifetimeMs: 10 * dayMs + 300_000 })
  })

  it("leaves the kubelet's certificate to the kubelet until it is overdue", async () => {
    const { runAt, kubeletPair } = await newNode()
    await runAt(0.9)
    expect(kubeletPair()).toBeUndefined()
    await runAt(2)
    const { cert = '', key = '' } = kubeletPair() ?? {}
    expect(isValidAt(cert, startMs + 2 * yearMs)).toBe(true)
    expect(keyPairError(cert, key)).toBeUndefined()
  })

  it('goes by the rotated certificate of a kubelet whose kubeconfig embeds an expired one', async () => {
    const { files, ca, runAt, kubeletPair } = await newNode()
    const nowMs = startMs + 1.5 * yearMs
    const rotated = await createLeaf(ca, { commonName: 'system:node:cp-1', organizations: ['mine'], usages: ['client'], nowMs })
    storePair(files.locate('/var/lib/kubelet/pki'), 'kubelet-client', rotated, nowMs)
    await runAt(2)
    expect(kubeletPair()).toEqual(rotated)
  })
})

describe('a renewal', () => {
  it('keeps names, keys and the rest of a kubeconfig, and then ends its turn', async () => {
    const { files, runAt, text, release } = await newNode()
    const rest = () => text(scheduler).replace(/client-certificate-data: .*/, '')
    const before = rest()
    await runAt(0.6)
    expect(new X509Certificate(text(serving)).subjectAltName).toBe('DNS:api.example, IP Address:192.0.2.1')
    expect(keyPairError(text(serving), text(`${pki}/apiserver.key`))).toBeUndefined()
    expect(rest()).toBe(before)
    expect(embeddedCertificate(text(scheduler))?.subject).toBe('O=mine\nCN=system:kube-scheduler')
    expect(Date.parse(embeddedCertificate(text(scheduler))?.validTo ?? '')).toBe(startMs + 1.6 * yearMs)
    expect(statSync(files.locate(scheduler)).mode & 0o777).toBe(0o600)
    expect(release).toHaveBeenCalledOnce()
  })

  it('says that copies keep their date only for admin.conf', async () => {
    const { files, runAt, text, printed } = await newNode()
    files.write('/etc/kubernetes/admin.conf', text(scheduler))
    await runAt(0.6)
    expect(printed.filter((line) => line.includes('Copies of it'))).toEqual([expect.stringContaining('admin.conf until')])
    expect(printed).toContain(`Renewed ${serving} until 2031-08-08T00:00:00Z`)
  })

  it('repeats an interrupted restart, even without a turn, and only once', async () => {
    const { runAt, restart, takeTurn } = await newNode()
    restart.mockRejectedValueOnce(new Error('interrupted'))
    await expect(runAt(0.6)).rejects.toThrow('interrupted')
    takeTurn.mockResolvedValue(undefined)
    await runAt(0.6)
    await runAt(0.6)
    expect(restart).toHaveBeenCalledTimes(2)
  })

  it('does not restart the components again because one of them stays down', async () => {
    const { runAt, restart, waitForKubeconfigReaders } = await newNode()
    waitForKubeconfigReaders.mockRejectedValue(new Error('down'))
    await expect(runAt(0.6)).rejects.toThrow('down')
    await runAt(0.6)
    expect(restart).toHaveBeenCalledOnce()
  })

  it('continues after a file that it cannot write or read, and reports both', async () => {
    const { files, runAt, end, restart } = await newNode()
    files.write(`${pki}/front-proxy-client.crt`, 'damaged')
    const write: NodeFiles['write'] = (path, text, mode) => {
      if (path === serving) throw new Error('read-only')
      files.write(path, text, mode)
    }
    expect(await runAt(0.6, { ...files, write })).toEqual([
      expect.stringContaining(`cannot read the certificate in ${pki}/front-proxy-client.crt`),
      `cannot write ${serving}: read-only`,
    ])
    await runAt(0.6)
    expect(end()).toBeCloseTo(1.6)
    expect(restart).toHaveBeenCalledOnce()
  })

  it('completes an interrupted "certs renew" first', async () => {
    const { files, ca, runAt, text } = await newNode()
    const pair = await createLeaf(ca, { commonName: 'kube-apiserver', usages: ['server'], nowMs: startMs })
    files.write(`${pki}/apiserver.pending`, pair.cert)
    files.write(`${pki}/apiserver.key`, pair.key)
    await runAt(0.6)
    expect(keyPairError(text(serving), pair.key)).toBeUndefined()
  })
})

describe('a wrong clock', () => {
  it.each([-30, 0.6, 5, 30])('at %d years leaves certificates that are valid at the right time', async (years) => {
    const { runAt, text, kubeletPair } = await newNode()
    await runAt(years)
    const pems = [text(serving), embeddedCertificate(text(scheduler))?.toString() ?? '', kubeletPair()?.cert ?? text(serving)]
    expect(pems.map((pem) => isValidAt(pem, startMs + dayMs))).toEqual([true, true, true])
  })

  it('that is behind shortens no certificate', async () => {
    const { files, ca, runAt, text, end } = await newNode()
    writePair(files, `${pki}/apiserver`, await createLeaf(ca, { commonName: 'api', usages: ['server'], nowMs: startMs + 3 * yearMs }))
    await runAt(0.1)
    expect(isValidAt(text(serving), startMs + 0.1 * yearMs)).toBe(true)
    expect(end()).toBe(4)
  })

  it.each([-30, 30])("is reported at %d years, which is outside the CA's dates", async (years) => {
    const { runAt, end } = await newNode()
    expect(await runAt(years)).toEqual([expect.stringContaining('Correct the clock')])
    expect(end()).toBe(1)
  })
})

describe('the CA', () => {
  it('can be external, which is a problem only when a certificate is overdue', async () => {
    const { files, runAt, end } = await newNode()
    files.remove(`${pki}/ca.key`)
    expect(await runAt(0.9)).toEqual([])
    expect(await runAt(0.95)).toContainEqual(expect.stringMatching(/apiserver\.crt is valid until 2031.*ca\.key is missing/))
    expect(end()).toBe(1)
  })

  it('limits the last renewal, and is then reported', async () => {
    const { runAt, end, restart } = await newNode({ caDays: 1.2 * 365 })
    expect(await runAt(0.6)).toEqual([])
    expect(end()).toBeCloseTo(1.2)
    expect(await runAt(0.8)).toEqual([expect.stringContaining('Rotate the CA')])
    expect(restart).toHaveBeenCalledOnce()
  })

  it('stays the same during a rotation', async () => {
    const { files, ca, runAt, text, end } = await newNode()
    const next = await createCa('kubernetes', { nowMs: startMs })
    files.write(`${pki}/ca.crt`, next.cert + ca.cert)
    await runAt(0.6)
    expect(end()).toBeCloseTo(1.6)
    files.write(`${pki}/ca.key`, next.key)
    expect(await runAt(1.55)).toContainEqual(expect.stringContaining('finish the CA rotation'))
    expect(new X509Certificate(text(serving)).verify(new X509Certificate(ca.cert).publicKey)).toBe(true)
  })
})

describe('the task', () => {
  const firstVersion = `{"version": 1, "certificatesDir": "${pki}", "validityMs": 120000, "problems": ["earlier"]}`

  it('uses the recorded settings without an API, and records its problems until they are fixed', async () => {
    const { files, ca, end } = await newNode({ validityMs: 120_000 })
    files.remove(scheduler)
    files.write('/var/lib/kubelet/config.yaml', '{}')
    files.write(recordPath, firstVersion)
    const clock = { ...realClock(), now: () => startMs + 240_000 }
    const run = () => runRenewalTask({ files, clock, print: () => undefined, signal: new AbortController().signal })
    files.remove(`${pki}/ca.key`)
    await expect(run()).rejects.toMatchObject({ code: 'RenewalFailed' })
    expect(parseRecord(files.read(recordPath))?.problems[0]).toContain('ca.key is missing')
    files.write(`${pki}/ca.key`, ca.key)
    await run()
    expect(end()).toBe(3)
    expect(parseRecord(files.read(recordPath))?.problems).toEqual([])
  })

  it('keeps certificates short-lived if the API is down during the first run', async () => {
    const { files, end } = await newNode({ validityMs: 120_000 })
    files.remove(scheduler)
    files.write('/var/lib/kubelet/config.yaml', '{}')
    const clock = { ...realClock(), now: () => startMs + 240_000 }
    const run = () => runRenewalTask({ files, clock, print: () => undefined, signal: new AbortController().signal })
    await expect(run()).rejects.toThrow('their validity period is unknown')
    expect(end()).toBe(1)
    recordConfiguration(files, defaultCluster({ certificateValidityPeriod: '2m' }))
    await run()
    expect(end()).toBe(3)
  })

  it("calls this node's API server instead of the endpoint in admin.conf", async () => {
    const { files, text } = await newNode()
    const accept = vi.fn((socket: Socket) => socket.destroy())
    const local = createServer(accept).listen(0, '127.0.0.1')
    await once(local, 'listening')
    onTestFinished(() => void local.close())
    const address = `127.0.0.1:${(local.address() as AddressInfo).port}`
    files.write('/var/lib/kubelet/config.yaml', '{}')
    files.write('/etc/kubernetes/admin.conf', text(scheduler))
    files.write('/etc/kubernetes/controller-manager.conf', text(scheduler).replace('127.0.0.1:1', address))
    recordConfiguration(files, defaultCluster({}))
    const clock = { ...realClock(), now: () => startMs }
    await runRenewalTask({ files, clock, print: () => undefined, signal: new AbortController().signal })
    expect(accept).toHaveBeenCalled()
  })

  it.each(['{', 'null', firstVersion.replace('1,', '2,'), firstVersion.replace('120000', '"2m"')])('ignores the record %s', (text) => {
    expect(parseRecord(text)).toBeUndefined()
  })

  it('runs more often only while certificates are short-lived', async () => {
    const files = emptyHost()
    mkdirSync(files.locate('/run/systemd/system'), { recursive: true })
    const systemctl = vi.fn(async () => undefined)
    for (const lifetimeMs of [yearMs, 240_000, 240_000]) await followLifetime(files, lifetimeMs, systemctl)
    expect(files.read(schedulePath)).toContain('OnUnitInactiveSec=10s')
    await followLifetime(files, yearMs, systemctl)
    expect(files.exists(schedulePath)).toBe(false)
    expect(systemctl).toHaveBeenCalledTimes(2)
  })

  it('restarts the static pods that mount a renewed kubeconfig, but never the API server', () => {
    const files = emptyHost()
    const mounts = { 'kube-scheduler': 'scheduler', 'kube-vip': 'admin', 'quorate-lb': 'kubelet', 'kube-apiserver': 'scheduler' }
    for (const [name, kubeconfig] of Object.entries(mounts)) {
      const pod = { metadata: { name }, spec: { volumes: [{ hostPath: { path: `/etc/kubernetes/${kubeconfig}.conf` } }] } }
      files.write(`/etc/kubernetes/manifests/${name}.yaml`, JSON.stringify(pod))
    }
    files.write('/etc/kubernetes/manifests/damaged.yaml', '{')
    expect(kubeconfigReaders(files).map(({ metadata }) => metadata.name)).toEqual(['kube-scheduler', 'kube-vip'])
  })
})
