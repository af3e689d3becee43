/** Reports static pod manifests that the kubelet rejects, that are missing, or that have a copy in the manifests directory. */
import { posix } from 'node:path'
import { sh } from '../../../base/shell-word.js'
import { controlPlaneComponents } from '../../../manifests/control-plane.js'
import type { Check, Finding } from '../../findings/check.js'
import { staticPodOn } from '../../checks/control-plane/components.js'
import { componentSubject, type Subject } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import type { Hosts } from '../host.js'
import { ifReadable, perHost, type VisibleHost } from '../per-host.js'
import { pkiDirectory } from '../pki/roles.js'
import { moveAside } from '../../checks/scripts.js'
import { isUpstream, kubeletSetup } from '../worker/kubelet-setup.js'
import { editScript } from './edits.js'
import { etcdAnswers } from './etcd/survey.js'
import { defaultManifest } from './expected.js'
import { allInstances, instancesOn } from './instances.js'
import {
  type BrokenManifest,
  type ComponentName,
  componentNames,
  type Manifest,
  type ManifestFile,
  manifestFiles,
  manifestPathOf,
  manifestsDirectory,
} from './manifests.js'
import { movedManifest } from './moved-manifest.js'
import { causeOnNode } from './same-mistake.js'
import { lineRepair } from './syntax.js'

export const staticPodManifests: Check<Hosts> = {
  id: 'manifests',
  area: 'control-plane',
  title: 'static pod manifests that are invalid, missing or duplicated',
  explanation: {
    reads: 'The static pod manifests on each host.',
    manually: 'On the host, look for a missing file, a backup copy or invalid YAML. The kubelet logs the files that it rejects.',
    commands: ['ls -l /etc/kubernetes/manifests', 'journalctl -u kubelet -n 50'],
  },
  run: perHost(async (host, hosts) => {
    const files = await manifestFiles(host.view)
    const invalid = files.flatMap((file) =>
      'error' in file && /\.(ya?ml|json)$/.test(file.file) ? [invalidManifest(host, hosts, file)] : [],
    )
    const missing = (await missingComponents(host, hosts, files)).map((component) => missingManifest(host, hosts, component))
    const valid = files.filter((file) => 'pod' in file)
    return [...(await Promise.all([...invalid, ...missing])), ...copies(host, valid)]
  }),
}

const subjectsOf = ({ node }: VisibleHost, name: string): readonly Subject[] => [componentSubject(name, node), staticPodOn(node, name)]

async function invalidManifest(host: VisibleHost, hosts: Hosts, broken: BrokenManifest): Promise<Finding> {
  const { file, text, error } = broken
  const name = posix.basename(file).replace(/\.\w+$/, '')
  const component = componentNames.find((each) => each === name)
  const peers = (await allInstances(hosts)).filter((each) => each.component === component)
  const repair = lineRepair(broken, [defaultManifest(component ?? 'kube-scheduler').text, ...peers.map((peer) => peer.text)])
  const script = editScript(host.view, file, [repair?.edit])
  const reason = text.trim() === '' ? 'the file is empty' : clipped(error.replace(`${file}: `, '').replace(`${file}:`, 'line '))
  // Prefer the line of the repair, because the parser can notice a mistake some lines after it.
  const number = repair?.line ?? Number(/line (\d+)/.exec(reason)?.[1])
  const line = text.split('\n')[number - 1]
  return {
    ...causeOnNode(host.view.shown(file), host.node, ' is not a valid YAML manifest of a Pod', reason),
    about: subjectsOf(host, name),
    evidence: [...(line ? [`line ${number} is: ${clipped(line)}`] : []), 'the kubelet does not start a pod for this file'],
    remedy: repair?.remedy ?? 'Correct the file. The kubelet starts the pod as soon as the file is valid.',
    commands: script ? [host.view.command(script)] : [],
    isClusterWide: true,
  }
}

/** Returns the components that the host's other files call for, and that no manifest defines. */
async function missingComponents(host: VisibleHost, hosts: Hosts, files: readonly ManifestFile[]): Promise<readonly ComponentName[]> {
  const { view } = host
  const [instances, kubeconfig, etcdCertificate, kubeletConfig] = await Promise.all([
    instancesOn(host),
    view.file('/etc/kubernetes/controller-manager.conf'),
    view.file(`${pkiDirectory}/etcd/server.crt`),
    view.file('/var/lib/kubelet/config.yaml'),
  ])
  const podPath = /^staticPodPath: *["']?([^\s"']+)/m.exec(kubeletConfig ?? '')?.[1] ?? manifestsDirectory
  const isElsewhere = posix.resolve('/', podPath) !== manifestsDirectory && (await view.list(podPath)).length > 0
  if (isElsewhere || kubeletConfig === undefined) return []
  const servers = instances.find(({ component }) => component === 'kube-apiserver')?.flags.get('etcd-servers') ?? '//127.0.0.1:'
  const isStacked =
    etcdCertificate !== undefined && (servers.includes('//127.0.0.1:') || host.components.some(({ name }) => name === 'etcd'))
  // A member that responds without a manifest runs in another way.
  const lacksEtcd = isStacked && !(await etcdAnswers(hosts)).some(({ node, status }) => node === host.node && status)
  const expected = kubeconfig === undefined ? [] : [...controlPlaneComponents, ...(lacksEtcd ? ['etcd' as const] : [])]
  return expected.filter(
    (name) =>
      !instances.some(({ component }) => component === name) &&
      !files.some((file) => 'error' in file && file.file === manifestPathOf(name)),
  )
}

async function missingManifest(host: VisibleHost, hosts: Hosts, component: ComponentName): Promise<Finding> {
  const { view, node } = host
  const file = manifestPathOf(component)
  const moved = await movedManifest(view, component)
  const whereabouts = moved ? `; it was moved to ${view.shown(moved)}` : ''
  const shared = {
    ...causeOnNode(`the manifest ${view.shown(file)} is missing`, node, `, so ${component} does not run${whereabouts}`),
    about: subjectsOf(host, component),
    evidence: [`no file in ${manifestsDirectory} defines the pod ${component}`],
    isClusterWide: true as const,
  }
  if (moved)
    return {
      ...shared,
      remedy: 'Move the manifest back.',
      commands: [view.command(sh`mv ${view.shown(moved)} ${view.shown(file)}`)],
    }
  if (!view.canRun)
    return {
      ...shared,
      remedy: 'Restore the file from a backup, or copy it from another control plane node and change its addresses and ports.',
    }
  const kubelet = hosts.cluster === undefined ? undefined : await ifReadable(kubeletSetup(view))
  const isQuorates =
    (kubelet !== undefined && !isUpstream(kubelet)) ||
    (await instancesOn(host)).some(({ manifest }) => manifest?.container.image?.startsWith('quorate/'))
  const tool = isQuorates ? 'quorate' : 'kubeadm'
  const phase = component === 'etcd' ? ['etcd', 'local'] : ['control-plane', component.replace('kube-', '')]
  return {
    ...shared,
    remedy:
      "Restore the file from a backup, or generate it again. Add --config with the cluster's configuration if that differs from the defaults.",
    commands: [view.command(sh`${tool} init phase ${phase}`)],
  }
}

/** Reports files that define the same pod. The kubelet runs only one of them, and which one is not defined. */
function copies(host: VisibleHost, manifests: readonly Manifest[]): readonly Finding[] {
  const { view, node } = host
  const keyOf = ({ component, pod }: Manifest) => component ?? `${pod.metadata.namespace ?? 'default'}/${pod.metadata.name}`
  const originalFirst = manifests.toSorted(
    (a, b) => Number(b.file === manifestPathOf(keyOf(b))) - Number(a.file === manifestPathOf(keyOf(a))) || a.file.length - b.file.length,
  )
  return originalFirst.flatMap((copy) => {
    const original = originalFirst.find((each) => keyOf(each) === keyOf(copy))
    if (!original || original === copy) return []
    const isSame = JSON.stringify(copy.pod) === JSON.stringify(original.pod)
    const only = (one: Manifest, other: Manifest) =>
      one.argv.filter((word) => !other.argv.includes(word)).map((word) => `only ${posix.basename(one.file)} has ${clipped(word)}`)
    const problem = ` is a stray copy of ${posix.basename(original.file)}, and the kubelet may run it instead of the original`
    return {
      ...causeOnNode(view.shown(copy.file), node, problem),
      about: subjectsOf(host, copy.component ?? copy.pod.metadata.name ?? ''),
      evidence: ['the kubelet reads every file whose name does not start with a dot', ...only(copy, original), ...only(original, copy)],
      remedy: 'Move the copy out of the manifests directory.',
      commands: [view.command(moveAside(view.shown(copy.file)))],
      isClusterWide: true,
      ...(isSame ? { isRisk: true as const } : {}),
    }
  })
}
