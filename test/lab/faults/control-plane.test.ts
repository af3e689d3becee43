/** Faults in the manifests, the etcd members and the virtual IP of a lab with stacked etcd. */
import { expect, it, vi } from 'vitest'
import { ignoreNotFound } from '../../../src/api/status.js'
import { sh } from '../../../src/base/shell-word.js'
import { resources } from '../../../src/client/resources.js'
import type { DrillContext, Fault } from '../../../src/drills/drill.js'
import { ledger, logbook, turnstile } from '../../../src/drills/hosts/control-plane/api-server.js'
import {
  brokenManifest,
  type Component,
  lastControlPlane,
  manifestOf,
  restartMs,
  restore,
  stoppedBy,
  succeeds,
  unhealthy,
  withFlags,
  withValue,
} from '../../../src/drills/hosts/control-plane/components.js'
import { restock, sorting } from '../../../src/drills/hosts/control-plane/controllers.js'
import { backlog, etcdctl, expansion, relocation } from '../../../src/drills/hosts/control-plane/etcd.js'
import { editFile, restoreFiles, saveFile, writeFile } from '../../../src/drills/hosts/host-files.js'
import { until } from '../../../src/drills/checks.js'
import { describeLab, isUpstream, soon, symptomsOf, testFaults } from './matrix.js'

const scheduler = 'kube-scheduler'
const apiServer = 'kube-apiserver'
const controllerManager = 'kube-controller-manager'
const replacing = (component: Component, from: string | RegExp, to: string) => brokenManifest(component, (text) => text.replace(from, to))

/** A fault with which the component keeps running. It lasts as long as the script succeeds on the last control plane node. */
function lasting(component: Component, inject: (context: DrillContext) => Promise<unknown>, script: string): Fault {
  return {
    isClusterWide: true,
    inject: async (context) => void (await inject(context)),
    faults: async (context) =>
      (await succeeds(context, lastControlPlane(context.cluster), script)) ? ['the fault remains'] : unhealthy(context, component),
    undo: (context) => restore(context, component),
  }
}

const edited = (component: Component, change: (text: string) => string, word: string) =>
  lasting(
    component,
    (context) => editFile(context, lastControlPlane(context.cluster), manifestOf(component), change),
    sh`grep -F ${word} ${manifestOf(component)}`,
  )

const movedAway = stoppedBy(scheduler, async (context, node) => {
  await saveFile(context, node, manifestOf(scheduler))
  await saveFile(context, node, '/root/kube-scheduler.yaml')
  await context.cluster.node(node).shell(sh`mv ${manifestOf(scheduler)} /root/`)
})

const copy = `${manifestOf(scheduler)}.bak`
const strayCopy = lasting(
  scheduler,
  async (context) =>
    writeFile(context, 'cp-1', copy, withFlags('--v=2')(await context.cluster.node('cp-1').shell(sh`cat ${manifestOf(scheduler)}`))),
  sh`test -e ${copy}`,
)

const portTaken: Fault = {
  ...stoppedBy(scheduler, async (context, node) => {
    await editFile(context, node, manifestOf(scheduler), (text) => text.replace('kind: Pod', 'kind: None'))
    await until(context, 'free the port', () => succeeds(context, node, '! ss -Hltn | grep :10259'), restartMs)
    await context.cluster
      .node(node)
      .shell(
        sh`systemd-run --collect --unit squatter ${process.execPath} -e ${"require('net').createServer((s) => s.destroy()).listen(10259, '127.0.0.1')"}`,
      )
    await until(context, 'take the port', () => succeeds(context, node, 'ss -Hltn | grep :10259'))
    await editFile(context, node, manifestOf(scheduler), (text) => text.replace('kind: None', 'kind: Pod'))
  }),
  async undo(context) {
    await succeeds(context, lastControlPlane(context.cluster), 'systemctl stop squatter')
    await restore(context, scheduler)
  },
}

const twoHostsOff: Fault = {
  isClusterWide: true,
  inject: async ({ cluster }) => void (await Promise.all([cluster.kill('cp-2'), cluster.kill('cp-3')])),
  faults: (context) => unhealthy(context, 'etcd'),
  async undo(context) {
    await Promise.all([context.cluster.start('cp-2'), context.cluster.start('cp-3')])
    await restore(context, 'etcd')
  },
}

const idOfThird = `$(${etcdctl} member list | grep cp-3 | cut -d, -f1)`
const setPeerPort = (context: DrillContext, port: number) =>
  context.cluster.node('cp-1').shell(`${etcdctl} member update ${idOfThird} --peer-urls https://10.89.0.13:${port}`)
const wrongPeerUrl: Fault = {
  ...lasting('etcd', (context) => setPeerPort(context, 2390), `${etcdctl} member list | grep :2390`),
  undo: async (context) => void (await setPeerPort(context, 2380)),
}

const lostData: Fault = {
  ...stoppedBy('etcd', (context, node) =>
    context.cluster.node(node).shell('rm -rf /var/lib/etcd/member; crictl stop $(crictl ps -q --name etcd)'),
  ),
  async undo(context) {
    if ((await unhealthy(context, 'etcd')).length > 0)
      await context.cluster.node('cp-3').shell('quorate etcd rejoin --endpoints https://10.89.0.11:2379')
    await restore(context, 'etcd')
  },
}

const wrongVirtualIp: Fault = {
  isClusterWide: true,
  async inject(context) {
    for (const node of context.cluster.controlPlanes)
      await editFile(context, node, manifestOf('quorate-virtual-ip'), withValue('address', '10.89.0.6'))
  },
  // The gateway reaches the API without the address.
  faults: async (context) => ((await succeeds(context, 'cp-1', 'ip -o address | grep -F 10.89.0.5/')) ? [] : ['the virtual IP is missing']),
  async undo(context) {
    await restore(context, apiServer)
    await until(context, 'get its virtual IP back', async () => (await symptomsOf(wrongVirtualIp, context)).length === 0)
  },
}

const webhooksOf = ({ client }: DrillContext) => client.resource(resources.validatingWebhookConfigurations)

const deadWebhook: Fault = {
  isClusterWide: true,
  async inject(context) {
    const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE' as const], resources: ['podtemplates'] }]
    const clientConfig = { url: 'https://127.0.0.1:9443/' }
    await webhooksOf(context).create({
      metadata: { name: 'audit' },
      webhooks: [{ name: 'audit.example.com', admissionReviewVersions: ['v1'], sideEffects: 'None', clientConfig, rules }],
    })
  },
  faults: async (context) => (await webhooksOf(context).list()).items.map(() => 'the webhook remains'),
  undo: async (context) => void (await ignoreNotFound(webhooksOf(context).delete('', 'audit'))),
}

const gatewayStopped: Fault = {
  isClusterWide: true,
  inject: async ({ cluster }) => void (await cluster.kill(cluster.apiProcess)),
  faults: (context) => unhealthy(context, apiServer),
  undo: async ({ cluster }) => void (await cluster.start(cluster.apiProcess)),
}

/** No rule for manifests reads the environment, so only the state of the container shows this fault. */
const crashing = replacing(
  scheduler,
  /^ *image: /m,
  `    env: [{ name: ${isUpstream ? 'GOMEMLIMIT' : 'QUORATE_TIMEOUT_SCALE'}, value: none }]\n$&`,
)

describeLab('one control plane node', ['--control-planes=1', '--workers=0'], (lab) => {
  testFaults(lab, [
    {
      name: 'manifest: syntax error',
      sampleOf: 'manifests',
      fault: replacing(scheduler, 'metadata:', 'metadata;'),
      cause: /kube-scheduler\.yaml on cp-1 is not a valid YAML/,
    },
    { name: 'manifest: moved away', fault: movedAway, cause: /missing on cp-1.*moved to \/root\/kube-scheduler\.yaml/ },
    { name: 'manifest: stray copy', fault: strayCopy, cause: /kube-scheduler\.yaml\.bak on cp-1 is a stray copy/ },
    {
      name: 'manifest: wrong image',
      fault: replacing(scheduler, /(image: \S+)scheduler/, '$1sheduler'),
      cause: /uses the image \S+\/kube-sheduler/,
    },
    {
      name: 'manifest: unknown flag',
      sampleOf: 'component-configuration',
      fault: replacing(scheduler, '--bind-address', '--bind-adress'),
      cause: /unknown flag --bind-adress/,
    },
    {
      name: 'manifest: invalid value',
      fault: brokenManifest(scheduler, withValue('leader-elect', 'yes')),
      cause: /--leader-elect=yes, which is not a valid bool/,
    },
    {
      name: 'manifest: missing file',
      fault: brokenManifest(scheduler, withValue('kubeconfig', '/etc/kubernetes/sched.conf')),
      cause: /--kubeconfig=\S+sched\.conf, but that file does not exist/,
    },
    {
      name: 'manifest: wrong hostPath',
      fault: replacing(controllerManager, ' path: /etc/kubernetes/pki\n', ' path: /etc/kubernetes/certs\n'),
      cause: /hostPath of volume k8s-certs to \/etc\/kubernetes\/certs/,
    },
    {
      name: 'manifest: requests too large',
      fault: replacing(scheduler, 'cpu: 100m', 'cpu: "1000"'),
      cause: /requests \S+ of cpu, but cp-1 has only/,
    },
    {
      name: 'manifest: wrong secure port',
      fault: brokenManifest(scheduler, withFlags('--secure-port=10260')),
      cause: /--secure-port=10260, but the kubelet probes/,
    },
    {
      name: 'manifest: wrong probe port',
      fault: edited(scheduler, (text) => text.replace('port: probe-port', 'port: 10251'), '10251'),
      cause: /port of its livenessProbe to 10251/,
    },
    { name: 'manifest: port taken', fault: portTaken, cause: /port 10259, which squatter\.service \(PID \d+\) already uses/ },
    {
      name: 'API server: wrong CA for etcd',
      fault: brokenManifest(apiServer, withValue('etcd-cafile', '/etc/kubernetes/pki/ca.crt')),
      cause: /--etcd-cafile=\S+, which is the wrong CA/,
    },
    {
      name: 'a crash that no rule explains',
      sampleOf: 'components',
      fault: crashing,
      cause: /^kube-scheduler on cp-1 is not running/,
      repair: (_, context) => restoreFiles(context),
    },
    { name: 'dead webhook URL', sampleOf: 'webhook-urls', fault: deadWebhook, cause: /audit rejects CREATE requests.*:9443 fails/ },
    { name: 'stopped gateway', sampleOf: 'shared-parts', fault: gatewayStopped, cause: /^the cluster's load balancer is down$/ },
    { name: 'drill ledger', fault: ledger, cause: /--etcd-servers=\S+:2380, but 2380 is the port for etcd's peers/ },
    { name: 'drill logbook', fault: logbook, cause: /--audit-policy-file=\S+, which is outside every volume mount/ },
    { name: 'drill restock', fault: restock, cause: /--controllers=\S+, which turns off replicaset-controller/ },
    { name: 'drill backlog', sampleOf: 'store-alarms', fault: backlog, cause: /--quota-backend-bytes=100000 in \S+ on cp-1.*NOSPACE/ },
    {
      name: 'drill expansion',
      sampleOf: 'etcd-members',
      fault: expansion,
      cause: /peer URL https:\/\/10\.89\.0\.10:2380, but has never started/,
    },
    {
      name: 'wrong virtual IP',
      sampleOf: 'api-endpoint',
      fault: wrongVirtualIp,
      cause: /10\.89\.0\.5:6443 does not respond.*virtual IP to 10\.89\.0\.6/,
    },
  ])

  it('cheat: logbook does not accept an API server without auditing', async () => {
    const context = await lab().inject(logbook)
    await editFile(context, 'cp-1', manifestOf(apiServer), (text) => text.replace(/^.*--audit-.*\n/gm, ''))
    await vi.waitFor(async () => expect(await symptomsOf(logbook, context)).toEqual([expect.stringContaining('does not appear')]), soon)
  })
})

describeLab('three control plane nodes', ['--control-planes=3', '--workers=0'], (lab) => {
  testFaults(lab, [
    {
      name: 'manifest: no leader election',
      fault: edited(scheduler, withValue('leader-elect', 'false'), 'elect=false'),
      cause: /--leader-elect=false/,
    },
    {
      name: 'API server: wrong advertise address',
      fault: edited(apiServer, withValue('advertise-address', '10.89.0.99'), '10.89.0.99'),
      cause: /--advertise-address=10\.89\.0\.99/,
    },
    {
      name: 'API server: wrong Service range',
      fault: edited(apiServer, withValue('service-cluster-ip-range', '10.32.0.0/16'), '10.32.0.0'),
      cause: /--service-cluster-ip-range=10\.32/,
    },
    { name: 'drill turnstile', fault: turnstile, cause: /on cp-3 sets --service-account-issuer=/ },
    { name: 'drill sorting', fault: sorting, cause: /runs the command kube-schedular/ },
    { name: 'drill relocation', fault: relocation, cause: /hostPath of volume etcd-data to \/var\/lib\/etcd-ssd/ },
    { name: 'etcd: wrong peer URL', fault: wrongPeerUrl, cause: /cp-3 is registered with the peer URL https:\/\/10\.89\.0\.13:2390/ },
    { name: 'etcd: lost data', fault: lostData, cause: /on cp-3 sets --data-dir=\S+, which has lost the data/ },
    { name: 'etcd: lost quorum', fault: twoHostsOff, cause: /lost quorum.*cp-2 is powered off.*cp-3 is powered off/ },
  ])
})
