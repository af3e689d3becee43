/** Certificates, keys, kubeconfigs and encryption. A fault is on the last control plane node unless it names others. */
import { randomBytes } from 'node:crypto'
import { expect, it, vi } from 'vitest'
import { renewalUnit } from '../../../src/adm/certs/automatic/record.js'
import { dayMs } from '../../../src/base/duration.js'
import { sh } from '../../../src/base/shell-word.js'
import { resources } from '../../../src/client/resources.js'
import type { DrillContext, Fault } from '../../../src/drills/drill.js'
import { editFile, saveFile, writeFile } from '../../../src/drills/hosts/host-files.js'
import { anniversary } from '../../../src/drills/hosts/pki/anniversary.js'
import { badge } from '../../../src/drills/hosts/pki/badge.js'
import { cashbook } from '../../../src/drills/hosts/pki/cashbook.js'
import { type Changes, lastControlPlane, pki, readCa, readFile, replacePair } from '../../../src/drills/hosts/pki/credentials.js'
import {
  configureEncryption,
  encryptionFile,
  removeEncryption,
  rewrite,
  saveUnencrypted,
} from '../../../src/drills/hosts/pki/encryption.js'
import { freight } from '../../../src/drills/hosts/pki/freight.js'
import { kubeletCertificateFault, giftwrap } from '../../../src/drills/hosts/pki/giftwrap.js'
import { nameplate } from '../../../src/drills/hosts/pki/nameplate.js'
import { notReady, restartPods, restorePods, untilReady } from '../../../src/drills/hosts/pki/restarts.js'
import { strongbox } from '../../../src/drills/hosts/pki/strongbox.js'
import { createCa, createSigningKey } from '../../../src/pki/certificates.js'
import type { TestLab } from './lab.js'
import { describeLab, type FaultCase, soon, symptomsOf, testFaults } from './matrix.js'

const apiServer = 'kube-apiserver'
const pairs = ['apiserver', 'apiserver-etcd-client']
const otherCa = () => createCa('kubernetes', { nowMs: Date.now() })
const lastYear = () => ({ nowMs: Date.now() - 400 * dayMs })

/** Returns a fault that one component of the node loads when it restarts. By default, its symptom is that the component is not ready. */
function onNode(
  component: string,
  change: (context: DrillContext) => Promise<unknown>,
  faults: Fault['faults'] = (context) => notReady(context, component),
): Fault {
  return {
    isClusterWide: true,
    async inject(context) {
      // A repair replaces both files of a pair, so both must be restored.
      for (const file of pairs.flatMap((name) => [`${name}.crt`, `${name}.key`]))
        await saveFile(context, lastControlPlane(context), `${pki}/${file}`)
      await change(context)
      await restartPods(context, [lastControlPlane(context)], component)
    },
    faults,
    undo: (context) => restorePods(context, [lastControlPlane(context)], component),
  }
}

const reissued = (name: string, ca: string, changes: () => Changes) => async (context: DrillContext) =>
  replacePair(context, lastControlPlane(context), name, await readCa(context, ca), changes())

/** Returns a symptom unless a script succeeds on the node. */
function unless(script: string): Fault['faults'] {
  return async (context) =>
    (await context.cluster.node(lastControlPlane(context)).shell(`(${script}) >/dev/null 2>&1 && echo ok || true`)).trim() === 'ok'
      ? []
      : [`fails: ${script}`]
}

const canList = (kubeconfig: string, flags = '') =>
  unless(`kubectl --kubeconfig /etc/kubernetes/${kubeconfig} --request-timeout=10s ${flags} get nodes`)
const asPod = '--server https://127.0.0.1:6443 --tls-server-name 10.96.0.1'

const certificateCases: readonly FaultCase[] = [
  {
    name: 'giftwrap: expired kubelet certificate',
    sampleOf: 'host-certificates',
    fault: giftwrap,
    cause: /kubelet\.conf on worker-1 has expired/,
  },
  {
    name: 'kubelet certificate in the wrong group',
    fault: kubeletCertificateFault(() => ({ organizations: ['nodes'] })),
    cause: /current\.pem on worker-1 .* needs O=system:nodes/,
  },
  {
    name: 'kubelet certificate from another CA',
    fault: kubeletCertificateFault(() => ({}), otherCa),
    cause: /current\.pem on worker-1 is signed by an unknown CA/,
  },
  { name: 'freight: wrong port in scheduler.conf', fault: freight, cause: /scheduler\.conf on cp-1 has the server \S+:8443/ },
  {
    name: 'cashbook: etcd client certificate from the wrong CA',
    fault: cashbook,
    cause: /apiserver-etcd-client\.crt on cp-1 is signed by ca\.crt/,
  },
  {
    name: 'expired etcd serving certificate',
    fault: onNode(apiServer, reissued('etcd/server', 'etcd/ca', lastYear)),
    cause: /etcd\/server\.crt on cp-1 has expired/,
  },
  {
    name: 'etcd peer certificate without its usages',
    fault: onNode(
      'etcd',
      reissued('etcd/peer', 'etcd/ca', () => ({ usages: ['client'] })),
      unless(
        `openssl verify -purpose sslserver -CAfile ${pki}/etcd/ca.crt ${pki}/etcd/peer.crt && curl -sf -m 5 http://127.0.0.1:2381/health`,
      ),
    ),
    cause: /etcd\/peer\.crt on cp-1 lacks the extended key usage serverAuth/,
  },
  {
    name: 'key that does not match',
    fault: onNode(apiServer, async (context) => writeFile(context, 'cp-1', `${pki}/apiserver.key`, (await createSigningKey()).key)),
    cause: /apiserver\.key on cp-1 has a key that does not match/,
  },
  {
    name: 'missing certificate',
    fault: onNode(apiServer, ({ cluster }) => cluster.node('cp-1').shell(`rm ${pki}/apiserver-etcd-client.crt`)),
    cause: /apiserver-etcd-client\.crt on cp-1 does not exist/,
  },
  {
    name: 'certificate without the Service IP',
    fault: onNode(
      apiServer,
      reissued('apiserver', 'ca', () => ({ ipAddresses: ['10.89.0.5', '10.89.0.11'] })),
      canList('admin.conf', asPod),
    ),
    cause: /apiserver\.crt on cp-1 has no .* for 10\.96\.0\.1/,
  },
  {
    name: 'wrong CA in a kubeconfig',
    fault: onNode(
      'kube-controller-manager',
      async (context) => {
        const data = btoa((await otherCa()).cert)
        await editFile(context, 'cp-1', '/etc/kubernetes/controller-manager.conf', (text) =>
          text.replace(/(authority-data: ).*/, `$1${data}`),
        )
      },
      canList('controller-manager.conf'),
    ),
    cause: /controller-manager\.conf on cp-1 is not the cluster's CA/,
  },
  {
    name: 'empty kubeconfig',
    fault: onNode('kube-scheduler', (context) => writeFile(context, 'cp-1', '/etc/kubernetes/scheduler.conf', '')),
    cause: /scheduler\.conf on cp-1 is empty/,
  },
]

const key = (name: string, bytes = 32) => ({ name, secret: randomBytes(bytes).toString('base64') })
const [oldKey, newKey] = [key('old'), key('new')]

async function encryptWith(context: DrillContext, nodes: readonly string[], ...keys: object[]): Promise<void> {
  for (const each of nodes)
    await configureEncryption(context, each, [{ resources: ['secrets'], providers: [{ aescbc: { keys } }, { identity: {} }] }])
  await restartPods(context, nodes, apiServer)
}

/** Encrypts a Secret with the new key on all nodes, and then replaces the keys of one. */
function withKeys(node: string, ...keys: object[]): Fault {
  return {
    ...strongbox,
    async inject(context) {
      await strongbox.inject(context)
      await encryptWith(context, context.cluster.controlPlanes, newKey, oldKey)
      await untilReady(context, apiServer)
      await rewrite(context, 'secrets')
      await encryptWith(context, [node], ...keys)
    },
  }
}

const encryptionCases: readonly FaultCase[] = [
  {
    name: 'encryption key that was removed too early',
    fault: withKeys('cp-1', oldKey),
    cause: /encryption\.yaml on cp-1 lacks the key/,
    repair: (_, context) => encryptWith(context, ['cp-1'], newKey, oldKey),
  },
  {
    name: 'encryption key of the wrong length',
    sampleOf: 'host-encryption',
    fault: {
      isClusterWide: true,
      inject: (context) => saveUnencrypted(context).then(() => encryptWith(context, ['cp-1'], key('short', 20))),
      faults: (context) => notReady(context, apiServer),
      undo: removeEncryption,
    },
    cause: /encryption\.yaml on cp-1 is invalid: .*got 20/,
    repair: (_, context) => removeEncryption(context),
  },
]

const differences: readonly FaultCase[] = [
  {
    name: 'etcd CA that differs on one node',
    fault: onNode(apiServer, async (context) => writeFile(context, 'cp-3', `${pki}/etcd/ca.crt`, (await otherCa()).cert)),
    cause: /etcd\/ca\.crt on cp-3 is not the cluster's CA: .* cp-1 and cp-2/,
  },
  {
    name: 'ServiceAccount key that differs on one node',
    fault: onNode(
      apiServer,
      async (context) => {
        const { key, publicKey } = await createSigningKey()
        await writeFile(context, 'cp-3', `${pki}/sa.key`, key)
        await writeFile(context, 'cp-3', `${pki}/sa.pub`, publicKey)
      },
      unless(
        `curl -skf -m 10 -H "Authorization: Bearer $(kubectl --server https://10.89.0.11:6443 create token default)" https://127.0.0.1:6443/api`,
      ),
    ),
    cause: /sa\.key on cp-3 differs from the key on cp-1 and cp-2/,
  },
  {
    name: 'encryption key that one node lacks',
    fault: withKeys('cp-3', oldKey),
    cause: /encryption\.yaml on cp-3 differs .* aescbc key new/,
  },
]

const ssh = (lab: TestLab, host: string, script: string) => lab.paste(sh`quorate ssh ${host} -c faults -- ${script}`)
const untilSolved = (fault: Fault, context: DrillContext) =>
  vi.waitFor(async () => expect(await symptomsOf(fault, context)).toEqual([]), soon)

describeLab('certificates and encryption', ['--control-planes=1', '--workers=1'], (lab) => {
  // Upstream's API server reloads its serving certificate without a restart.
  testFaults(lab, [...certificateCases, ...encryptionCases])

  it("giftwrap: rejects the administrator's credentials", async () => {
    const context = await lab().inject(giftwrap)
    const admin = await readFile(context, 'cp-1', '/etc/kubernetes/admin.conf')
    await context.cluster.node('worker-1').shell('cat > /etc/kubernetes/kubelet.conf; systemctl restart kubelet', admin)
    await vi.waitFor(async () => expect(await giftwrap.faults(context)).toEqual([expect.stringContaining('own identity')]), soon)
  })

  it('anniversary: is a risk for the doctor, whose commands solve it', async () => {
    const context = await lab().inject(anniversary)
    const risk = (await lab().diagnosis()).causes.find(({ check }) => check === 'host-certificates')
    expect(risk).toMatchObject({ isRisk: true, cause: expect.stringMatching(/^4 certificates on .* will expire/) })
    for (const command of risk?.commands?.filter((each) => each.includes('certs renew')) ?? []) await lab().paste(command)
    await untilSolved(anniversary, context)
  })

  it('anniversary: pauses the renewal timer until the drill ends', async () => {
    const states = () => ssh(lab(), 'cp-1', `systemctl show --value -p ActiveState -p UnitFileState ${renewalUnit}.timer | xargs`)
    const context = await lab().inject(anniversary)
    expect(await states()).toMatch(/^inactive disabled/)
    await anniversary.undo?.(context)
    expect(await states()).toMatch(/^active enabled/)
  })

  it('nameplate: needs the new name and the old ones', async () => {
    const context = await lab().inject(nameplate)
    expect(await nameplate.faults(context)).toHaveLength(1)
    const remove = `rm ${pki}/apiserver.crt ${pki}/apiserver.key`
    await ssh(lab(), 'cp-1', `${remove}; quorate init phase certs apiserver --apiserver-cert-extra-sans api.shop.example.com`)
    await restartPods(context, ['cp-1'], apiServer)
    await vi.waitFor(
      async () =>
        expect(await nameplate.faults(context)).toContainEqual(expect.stringMatching(/cp-1 presents is not valid for 10\.89\.0\.5$/)),
      soon,
    )
    await ssh(lab(), 'cp-1', nameplate.solution.mend.slice(0, 3).join('; ').replace('On each control plane node: ', ''))
    await restartPods(context, ['cp-1'], apiServer)
    await untilSolved(nameplate, context)
  })

  it('badge: needs the approval', async () => {
    const context = await lab().inject(badge)
    await lab().paste(badge.solution.mend[0] ?? '')
    const name = await vi.waitFor(async () => {
      const { items } = await context.client.resource(resources.certificateSigningRequests).list()
      const request = items.find(({ spec }) => spec.signerName === 'kubernetes.io/kubelet-serving')
      expect(request).toBeDefined()
      return request?.metadata.name
    }, soon)
    expect(await badge.faults(context)).not.toEqual([])
    await lab().paste(sh`kubectl certificate approve ${name}`)
    await untilSolved(badge, context)
  })
})

describeLab('keys of several control plane nodes', ['--control-planes=3', '--workers=1'], (lab) => {
  testFaults(lab, differences)

  it('strongbox: needs every API server and the old Secrets, and leaves no encryption behind', async () => {
    const context = await lab().inject(strongbox)
    const [all, node] = [context.cluster.controlPlanes, lastControlPlane(context)]
    await encryptWith(context, all, newKey)
    await untilReady(context, apiServer)
    expect(await strongbox.faults(context)).toEqual([expect.stringContaining('unencrypted')])
    await rewrite(context, 'secrets')
    await untilSolved(strongbox, context)
    await configureEncryption(context, node, [{ resources: ['secrets'], providers: [{ identity: {} }, { aescbc: { keys: [newKey] } }] }])
    await restartPods(context, [node], apiServer)
    await untilReady(context, apiServer)
    expect(await strongbox.faults(context)).toEqual([`the API server on ${node} does not encrypt new Secrets`])
    await strongbox.undo?.(context)
    expect(await readFile(context, node, encryptionFile)).toBe('')
    expect(await context.client.resource(resources.secrets).get(context.namespace, 'payment-provider')).toHaveProperty('data.account')
  })
})
