/** Builds control plane hosts with the manifests of kubeadm, for the checks to inspect. */
import { kubernetesVersion } from '../../../../api/version.js'
import { controlPlaneComponents, controlPlanePod } from '../../../../manifests/control-plane.js'
import { etcdPod } from '../../../../manifests/etcd.js'
import { manifestText } from '../../../../manifests/static-pod.js'
import { diagnoseHosts, type FakeMachine, fakeHost } from '../../../testdata/fake-view.js'
import { components } from '../../components.js'
import type { Host } from '../../host.js'
import { machines } from '../../machines.js'
import { controlPlaneChecks } from '../checks.js'
import { type ComponentName, componentNames, manifestPathOf } from '../manifests.js'

export const checks = [machines, components, ...controlPlaneChecks]
export const pki = '/etc/kubernetes/pki'
const addressOf = (number: number) => `10.0.0.${number}`
export const memberOf = (number: number) => ({
  ID: `${number}`,
  name: `cp-${number}`,
  peerURLs: [`https://${addressOf(number)}:2380`],
  clientURLs: [`https://${addressOf(number)}:2379`],
})

/** The generators produce kubeadm's manifests, which src/manifests tests against recorded ones. */
export function manifestsOf(number: number): Record<string, string> {
  const {
    name,
    peerURLs: [peerUrl = ''],
    clientURLs: [clientUrl = ''],
  } = memberOf(number)
  const localClientUrls = ['https://127.0.0.1:2379']
  const tls = { caFile: `${pki}/etcd/ca.crt`, certFile: `${pki}/apiserver-etcd-client.crt`, keyFile: `${pki}/apiserver-etcd-client.key` }
  const pods = controlPlaneComponents.map((component) =>
    controlPlanePod(component, {
      advertiseAddress: addressOf(number),
      apiServerPort: 6443,
      etcd: { servers: localClientUrls, tls },
      serviceSubnet: '10.96.0.0/12',
      certificatesDir: pki,
      clusterName: 'kubernetes',
      dnsDomain: 'cluster.local',
      image: (each) => `registry.k8s.io/${each}:${kubernetesVersion}`,
    }),
  )
  const version = { text: '3.6.8', major: 3, minor: 6, patch: 8 }
  const etcd = etcdPod({
    name,
    clientUrl,
    peerUrl,
    localClientUrls,
    metricsPort: 2381,
    initialCluster: [{ name, peerUrl }],
    pki: `${pki}/etcd`,
    dataDir: '/var/lib/etcd',
    version,
  })
  return Object.fromEntries(
    [...pods, etcd].map((pod) => [
      manifestPathOf(pod.metadata.name),
      manifestText(pod).replace('quorate/etcd-host', 'registry.k8s.io/etcd'),
    ]),
  )
}

export interface Setup extends FakeMachine {
  readonly manifests?: Record<string, string>
  readonly down?: ComponentName
  readonly log?: string
  readonly members?: readonly object[]
  readonly status?: object
}

export function controlPlane(
  number: number,
  { manifests = manifestsOf(number), down, log, members = [memberOf(number)], status, files, programs }: Setup = {},
): Host {
  const inputs = Object.values(manifests).flatMap((text) => text.match(/\/etc\/kubernetes\/[\w/-]+\.\w+/g) ?? [])
  const answer = [{ header: { cluster_id: '7', member_id: `${number}`, revision: '900' }, leader: '1', ...status }, { members }]
  const machine = {
    files: {
      ...Object.fromEntries(inputs.map((path) => [path, `contents of ${path}.`])),
      ...manifests,
      '/var/lib/kubelet/config.yaml': 'staticPodPath: /etc/kubernetes/manifests\n',
      '/var/lib/etcd/member/snap/db': 'data',
      '/proc/meminfo': 'MemTotal: 4000000 kB\n',
      [`/var/log/pods/kube-system_${down}-cp_1/${down}/0.log`]: log,
      ...files,
    },
    programs: {
      ...programs,
      '/v3/maintenance/status': down === 'etcd' ? { code: 7 } : answer.map((each) => JSON.stringify(each)).join('\n'),
      'ip -o address': `2: eth0 inet ${addressOf(number)}/24`,
      '/livez': { code: 7 },
      nproc: '2\n',
    },
  }
  return fakeHost(`cp-${number}`, machine, { components: componentNames.map((name) => ({ name, isServing: name !== down, message: '' })) })
}

export const causesOn = async (...hosts: readonly Host[]) => (await diagnoseHosts(checks, hosts)).causes
export const three = [1, 2, 3].map(memberOf)
export const cluster = (third: Setup, all: Setup = {}) =>
  [1, 2, 3].map((number) => controlPlane(number, { members: three, ...all, ...(number === 3 ? third : {}) }))
export const changed = (number: number, component: ComponentName, from: string | RegExp, to: string) => ({
  [manifestPathOf(component)]: manifestsOf(number)[manifestPathOf(component)]?.replace(from, to),
})

export const apiServer = 'kube-apiserver'
export const scheduler = 'kube-scheduler'
export const manager = 'kube-controller-manager'
