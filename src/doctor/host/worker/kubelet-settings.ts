/** Settings with which a kubelet starts, but which do not fit its host. */
import { sh } from '../../../base/shell-word.js'
import type { Check, Finding } from '../../findings/check.js'
import { journalQuote } from '../../logs/evidence.js'
import { machineSubject } from '../../objects/subject.js'
import { editScript, replaceField } from '../control-plane/edits.js'
import type { Hosts } from '../host.js'
import { allFindings, perHost, type VisibleHost } from '../per-host.js'
import { backUpIfPresent } from '../../checks/scripts.js'
import { journalOf } from '../systemd.js'
import type { HostView } from '../view.js'
import { certifiedName, registeredName } from './kubeconfig.js'
import { change, type Kubelet, kubeletOn, setField, settingText, thenRestart } from './kubelet.js'
import { kubeadmPaths } from './kubelet-setup.js'

export const kubeletSettings: Check<Hosts> = {
  id: 'kubelet-settings',
  area: 'node',
  title: 'kubelets with a wrong node name or staticPodPath',
  explanation: {
    reads: "The kubelet's flags and configuration file.",
    manually: 'On the host, compare the hostname with the name of the Node, and check staticPodPath.',
    commands: ['hostname', 'cat /var/lib/kubelet/kubeadm-flags.env /var/lib/kubelet/config.yaml'],
  },
  run: perHost(async (host, all) => {
    if (!host.view.canRun) return directoryPodPath(host, all)
    const kubelet = await kubeletOn(host)
    if (!kubelet) return []
    const { configFiles } = kubelet.setup
    // The check kubelet-service reports a configuration that cannot be read.
    if (configFiles.length === 0 || configFiles.some(({ document }) => document?.kind !== 'KubeletConfiguration')) return []
    return allFindings([nodeName(kubelet), staticPodPath(kubelet)])
  }),
}

async function nodeName(kubelet: Kubelet): Promise<readonly Finding[]> {
  const { node, view, setup } = kubelet
  const [name, certified] = await Promise.all([registeredName(view, setup), certifiedName(view, setup)])
  // If the name is the right one, the certificate is wrong.
  if (certified !== node || name === node || name === '') return []
  const override = setup.flags.get('hostname-override')
  // A kubelet keeps the name with which it started.
  const rejected = (setup.unit ? await journalOf(view, setup.unit) : []).findLast((line) => line.replaceAll('\\', '').includes(`"${name}"`))
  return [
    {
      cause: `${override ? settingText(kubelet, override) : `the hostname of ${node}`} is ${name}, but the kubelet's certificate is for Node ${node}`,
      about: [machineSubject(node)],
      evidence: [rejected ? journalQuote(rejected) : 'the API server will reject the kubelet after its next restart'],
      remedy: `Change the name back to ${node}, and restart the kubelet. To rename a node, reset it and join it again.`,
      commands: override
        ? change(kubelet, override, node)
        : thenRestart(kubelet, backUpIfPresent('/etc/hostname') + sh` && hostname ${node} && hostname > /etc/hostname`),
      ...(rejected ? {} : { isRisk: true }),
    },
  ]
}

async function staticPodPath(kubelet: Kubelet): Promise<readonly Finding[]> {
  const { node, view, setup } = kubelet
  const setting = setup.setting('staticPodPath')
  const path = setting?.value
  const ignored = await ignoredManifests(view, path)
  if (ignored.length === 0) return []
  const state = setting
    ? `${settingText(kubelet, setting)} is ${path}`
    : `staticPodPath is not set in ${setup.configFiles[0]?.path} on ${node}`
  return [podPathFinding(node, state, ignored, setField(kubelet, 'staticPodPath', kubeadmPaths.manifests))]
}

/** The kubelet of a node that is only a directory has no unit or flags, so its configuration file decides. */
async function directoryPodPath({ node, view }: VisibleHost, { cluster }: Hosts): Promise<readonly Finding[]> {
  const file = '/var/lib/kubelet/config.yaml'
  const text = await view.file(file)
  if (!text?.includes('KubeletConfiguration')) return []
  const path = /^staticPodPath: *["']?([^\s"']+)/m.exec(text)?.[1]
  const ignored = await ignoredManifests(view, path)
  if (ignored.length === 0) return []
  const script = editScript(view, file, [path && replaceField(text, 'staticPodPath', path, kubeadmPaths.manifests)])
  const state = `staticPodPath in ${view.shown(file)} on ${node} is ${path ?? 'not set'}`
  const commands = script ? [view.command(script), sh`quorate stop ${node} -c ${cluster}`, sh`quorate start ${node} -c ${cluster}`] : []
  return [podPathFinding(node, state, ignored, commands)]
}

async function ignoredManifests(view: HostView, path: string | undefined): Promise<readonly string[]> {
  const manifestsIn = async (directory: string) =>
    (await view.list(directory)).map(({ name }) => name).filter((name) => /^[^.].*\.(yaml|yml|json)$/.test(name))
  const [usual, used] = await Promise.all([manifestsIn(kubeadmPaths.manifests), path ? manifestsIn(path) : ([] as string[])])
  // Another directory with manifests is a deliberate choice, unless the control plane is left behind.
  const isUsed = (name: string) => used.includes(name) || path === `${kubeadmPaths.manifests}/${name}`
  return usual.filter((name) => !isUsed(name) && (used.length === 0 || /^(etcd|kube-apiserver)\.yaml$/.test(name)))
}

function podPathFinding(node: string, state: string, ignored: readonly string[], commands: readonly string[]): Finding {
  return {
    cause: `${state}, so the kubelet ignores the manifests in ${kubeadmPaths.manifests}`,
    about: [machineSubject(node)],
    evidence: [`ignored: ${ignored.join(', ')}`],
    remedy: `Set it to ${kubeadmPaths.manifests}, and restart the kubelet.`,
    commands,
  }
}
