/**
 * `--control-plane services`: moves the API server, controller manager, scheduler and kube-proxy from the pods that `init` and `join`
 * create to systemd units. etcd and the virtual IP stay static pods.
 */
import { manifestDirectory } from '../../../../adm/manifests/manifests.js'
import { componentUnitPath, type ServiceComponent, serviceComponents } from '../../../../adm/service/component-units.js'
import type { PodSpec } from '../../../../api/types/core-v1.js'
import { QuorateError } from '../../../../base/errors.js'
import { pollUntil } from '../../../../base/poll.js'
import { sh } from '../../../../base/shell-word.js'
import { scaled, slowMachineHint } from '../../../../base/timeout-scale.js'
import { parsePodManifest } from '../../../../kubelet/files/static-pod.js'
import { containerState } from '../../../../kubelet/runtimes/cri/api/types.js'
import { type ImageFile, tar } from '../../../images/tar.js'
import { allSettled } from '../all-settled.js'
import { newestContainer, withRuntime } from '../containers.js'
import { type Host, withPower } from '../driver.js'
import type { Lab } from '../lab.js'
import { stateDirectory, unpackFiles } from '../software/files.js'
import { kubeProxyPod, replaceAddon } from './kube-proxy.js'
import { unitOf } from './unit.js'
import type { Work } from '../../../config/options.js'

/** This file exists once a host's services have started. From then on, the units are the user's to change. */
const marker = `${stateDirectory}/services`
const timeoutMs = 180_000
const stopGraceSeconds = 3

const healthUrls: Readonly<Record<ServiceComponent, string>> = {
  'kube-apiserver': 'https://127.0.0.1:6443/readyz',
  'kube-controller-manager': 'https://127.0.0.1:10257/healthz',
  'kube-scheduler': 'https://127.0.0.1:10259/healthz',
  'kube-proxy': 'http://127.0.0.1:10256/healthz',
}

/** Converts every running node that still has the pods. It continues where an interrupted or failed call stopped. */
export async function installServices(lab: Lab, { progress, signal }: Work): Promise<void> {
  if (!lab.state.settings?.controlPlaneServices) return
  const hosts: Host[] = []
  for (const host of await withPower(lab.hosts('control-plane', 'worker'), 'on'))
    if (lab.entry(host.name).setup === 'done' && !(await host.has(marker))) hosts.push(host)
  if (hosts.length === 0) return
  progress.working('Replacing pods with systemd services')
  const proxyFiles = lab.state.settings.noKubeProxy ? [] : await replaceAddon(lab, signal)
  await allSettled(hosts.map((host) => convert(lab, host, proxyFiles, signal)))
  progress.done(`Started the systemd services on ${hosts.map(({ name }) => name).join(', ')}`)
}

async function convert(lab: Lab, host: Host, proxyFiles: readonly ImageFile[], signal: AbortSignal): Promise<void> {
  const ofRole: readonly ServiceComponent[] = lab.entry(host.name).role === 'control-plane' ? serviceComponents : ['kube-proxy']
  const names = ofRole.filter((name) => name !== 'kube-proxy' || !lab.state.settings?.noKubeProxy)
  if (names.length === 0) return host.write(marker, '')
  await lab.distribution.installServiceBinaries(host, names)
  const units = await Promise.all(names.map((name) => unitFile(host, name)))
  const files = [...units.flat(), ...proxyFiles]
  await host.must(['sh', '-ec', `${unpackFiles}; sync; rm -f "$@"`, 'sh', ...names.map(manifestOf)], { stdin: tar(files) })
  const until = async (problem: string, check: string, isDone: () => Promise<boolean>): Promise<void> => {
    if (await pollUntil({ clock: lab.context.clock, timeoutMs, intervalMs: 500, signal }, isDone)) return
    throw new QuorateError('StartFailed', `${problem} on ${host.name}`, {
      remedy: `Run \`${lab.command(`ssh ${host.name}`)} -- ${check}\`. After you fix the cause, run \`quorate up ${lab.state.name}\` to continue. ${slowMachineHint}`,
    })
  }
  await until('the pods that the services replace did not stop', 'crictl ps', () => stopContainers(lab, host, names))
  await host.must(['sh', '-ec', sh`systemctl enable ${names}; systemctl restart ${names}`])
  for (const name of names) await until(`${name} did not become healthy`, `journalctl -u ${name}`, () => isHealthy(host, name))
  await host.saveRoot?.()
  await host.write(marker, '')
}

const manifestOf = (name: string): string => `${manifestDirectory}/${name}.yaml`

/** Returns nothing if an earlier call has already replaced the manifest. */
async function unitFile(host: Host, name: ServiceComponent): Promise<ImageFile[]> {
  const file = (pod: PodSpec): ImageFile[] => [{ path: componentUnitPath(name).slice(1), content: unitOf(name, pod) }]
  if (name === 'kube-proxy') return file(kubeProxyPod)
  const text = await host.must(['sh', '-ec', '[ ! -e "$1" ] || cat "$1"', 'sh', manifestOf(name)])
  return text === '' ? [] : file(parsePodManifest(text, manifestOf(name)).spec as PodSpec)
}

/** Returns whether none was running. The kubelet would stop them too, but later, and kube-proxy only while it reaches the API. */
function stopContainers(lab: Lab, host: Host, names: readonly string[]): Promise<boolean> {
  return withRuntime(host, lab.context.clock, scaled(timeoutMs), async (runtime) => {
    const running = (await runtime.listContainers()).filter(({ state }) => state === containerState.running)
    const containers = names.flatMap((name) => newestContainer(running, name) ?? [])
    // The API server stops last, because the other components release their Leases through it. The next call retries a failure.
    for (const { id } of containers.toReversed()) await runtime.stopContainer(id, stopGraceSeconds).catch(() => undefined)
    return containers.length === 0
  })
}

/** A container that the kubelet has restarted could also respond, so the unit must be active too. */
async function isHealthy(host: Host, name: ServiceComponent): Promise<boolean> {
  const script = sh`curl -fsk --noproxy '*' --max-time 3 ${healthUrls[name]} && systemctl is-active ${name}`
  return (await host.exec(['sh', '-c', script])).code === 0
}
