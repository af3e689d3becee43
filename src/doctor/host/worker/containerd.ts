/** Checks the settings of a running containerd that a kubelet depends on. */
import { withReason } from '../../findings/check.js'
import { matchOf } from '../../errors/components/messages.js'
import { clipped } from '../../objects/text.js'
import { replaceMatch } from '../../checks/scripts.js'
import type { HostProblem } from '../service-problem.js'
import { journalOf, type Unit } from '../systemd.js'
import { tomlSettings, type TomlSettings } from '../toml-settings.js'
import { type Kubelet, setField, settingText } from './kubelet.js'
import { isUpstream } from './kubelet-setup.js'

export const containerdConfig = '/etc/containerd/config.toml'
export const restartBoth = 'systemctl restart containerd kubelet'
const criName = `["'](io\\.containerd\\.grpc\\.v1\\.)?cri["']`

export async function configOf({ view }: Kubelet): Promise<TomlSettings> {
  return tomlSettings((await view.file(containerdConfig)) ?? '')
}

export async function criPlugin(kubelet: Kubelet, unit: Unit): Promise<HostProblem | undefined> {
  const { node, view } = kubelet
  const { code, stdout } = await view.run(['ctr', 'plugins', 'ls'])
  const isLoaded = /^io\.containerd\.grpc\.v1\s+cri\s.*\bok\s*$/m.test(stdout)
  const settings = await configOf(kubelet)
  const disabled = settings('disabled_plugins').flat()
  if (disabled.includes('cri') || disabled.includes('io.containerd.grpc.v1.cri'))
    return {
      cause: `disabled_plugins in ${containerdConfig} on ${node} turns off the CRI plugin, which the kubelet needs`,
      evidence: [isLoaded ? 'the plugin is loaded until containerd restarts' : 'the plugin is not loaded'],
      remedy: 'Remove the plugin from that list, and restart containerd and the kubelet.',
      commands: [replaceMatch(containerdConfig, `((^|[[,]) *)${criName} *(,|$)?`, ''), restartBoth].map(view.command),
      ...(isLoaded ? { isRisk: true } : {}),
    }
  if (code !== 0 || isLoaded) return undefined
  const error = (await journalOf(view, unit)).map((line) => matchOf('criPluginFailed', line)?.message).find(Boolean)
  const summary = `containerd on ${node} has not loaded its CRI plugin${error ? ` from ${containerdConfig}` : ''}`
  return {
    ...withReason(summary, error && clipped(error)),
    evidence: ['ctr plugins ls does not list cri as ok'],
    remedy: `Correct the plugin's settings in ${containerdConfig} if you have not yet. Then restart containerd and the kubelet.`,
    commands: [view.command(restartBoth)],
  }
}

export async function cgroupDriver(kubelet: Kubelet): Promise<HostProblem | undefined> {
  const { node, view, setup } = kubelet
  // Quorate's kubelet always takes the driver from the runtime.
  if (!isUpstream(setup)) return undefined
  const dump = await view.run(['containerd', 'config', 'dump'])
  const config = dump.code === 0 ? tomlSettings(dump.stdout) : await configOf(kubelet)
  const theirs = config('SystemdCgroup').includes(true) ? 'systemd' : 'cgroupfs'
  const setting = setup.setting('cgroupDriver')
  const ours = setting?.value ?? 'cgroupfs'
  if (ours === theirs || setup.configFiles.some(({ document }) => !document) || (await asksRuntime(kubelet))) return undefined
  const canSwitchRuntime = theirs === 'cgroupfs' && (await configOf(kubelet))('SystemdCgroup').length > 0
  const runtimeScripts = canSwitchRuntime ? [replaceMatch(containerdConfig, '(SystemdCgroup *= *)false', 'true'), restartBoth] : []
  // With cgroup v1, pods still run under a cgroupfs runtime.
  const isTolerated = theirs === 'cgroupfs' && (await view.file('/sys/fs/cgroup/cgroup.controllers')) === undefined
  return {
    cause: `the cgroup drivers on ${node} differ: the kubelet uses ${ours}, but SystemdCgroup in ${containerdConfig} is ${theirs === 'systemd'}`,
    evidence: [setting ? `${settingText(kubelet, setting)} is ${ours}` : 'cgroupDriver defaults to cgroupfs'],
    remedy:
      'Use systemd for both: set cgroupDriver to systemd for the kubelet, and SystemdCgroup to true in the runc options of containerd.',
    commands: theirs === 'systemd' ? setField(kubelet, 'cgroupDriver', 'systemd') : runtimeScripts.map(view.command),
    ...(isTolerated ? { isRisk: true } : {}),
  }
}

/** Returns whether the kubelet takes the driver from the runtime, as it does from Kubernetes 1.31 and containerd 2.0 (KEP-4033). */
async function asksRuntime({ view }: Kubelet): Promise<boolean> {
  const [kubelet, containerd] = await Promise.all([view.run(['kubelet', '--version']), view.run(['containerd', '--version'])])
  return !(Number(/v1\.(\d+)/.exec(kubelet.stdout)?.[1]) < 31 || / v?1\.\d+\.\d/.test(containerd.stdout))
}
