/** Checks that the container runtime can start pods. A check that cannot get its facts warns. */
import { posix } from 'node:path'
import { messageOf } from '../../base/errors.js'
import { cniPlugins, installHint, systemFamily } from '../../base/node/install-advice.js'
import { sh } from '../../base/shell-word.js'
import { imageNameError, parseImageName } from '../../kubelet/runtimes/cri/image-name.js'
import { containerd, dockerEngine, runtimeAt, runtimeNamed, servicesOf } from '../../kubelet/runtimes/cri/known-runtimes.js'
import { cniVersion, pluginsNeeded } from '../../network/cni/conflist.js'
import { socketPath } from '../machine/cri-socket.js'
import type { InspectedRuntime } from '../machine/runtime-settings.js'
import { hasSystemd } from '../service/choose.js'
import { type Check, fail, type Finding, kubeadmContinues, warn } from './check.js'
import type { PreflightContext } from './context.js'

/** Where the upstream release, Debian and Fedora install the plugins. */
const usualDirectories = ['/opt/cni/bin', '/usr/lib/cni', '/usr/libexec/cni']
const pluginsRelease = 'https://github.com/containernetworking/plugins/releases'

export const cniPluginsCheck: Check<PreflightContext> = {
  id: 'CNIPlugins',
  async run(context) {
    if (context.builtInNetwork === false) return undefined
    const runtime = await runtimeOf(context)
    if (typeof runtime === 'string' || runtime.cniDirectories === undefined)
      return warn(
        `cannot check the CNI plugins: ${typeof runtime === 'string' ? runtime : 'the container runtime does not report its plugin directory'}`,
        `For the built-in pod network, make sure that the runtime's CNI plugin directory has ${pluginsNeeded.join(', ')}, in version 1.0 or later.`,
        kubeadmContinues,
      )
    const { cniDirectories } = runtime
    const missingIn = (directories: readonly string[]) => neededBy(runtime).filter((name) => !pluginPath(context, directories, name))
    const missing = missingIn(cniDirectories)
    if (missing.length === 0) return undefined
    const installed = usualDirectories.find((directory) => missingIn([directory]).length === 0)
    const hint = hostInstallHint(context.machine, cniPlugins)
    // The directory of the package varies, and the next run finds it.
    const packaged = hint && ` Or install their package${hint}, and try again.`
    return networkFinding(
      context,
      `the container runtime looks for CNI plugins in ${cniDirectories.join(', ')}, where these are missing: ${missing.join(', ')}`,
      installed
        ? `The plugins are in ${installed}. ${pluginDirectoryAdvice(runtime, installed)}`
        : `Unpack the plugins from ${pluginsRelease} into ${cniDirectories[0]}.${packaged}`,
    )
  },
}

/** Returns the advice for making a runtime find the CNI plugins in a directory. */
export function pluginDirectoryAdvice({ name, cniKey, cniDirectories = [] }: InspectedRuntime, directory: string): string {
  if (name === dockerEngine.name)
    return `Set --cni-bin-dir=${[...cniDirectories, directory].join(',')} in the ExecStart line that "systemctl edit --full cri-docker" opens, then run "systemctl restart cri-docker".`
  return `Set ${cniKey} = ${JSON.stringify(cniKey === 'bin_dirs' ? [directory] : directory)} in the cni section of /etc/containerd/config.toml, then run "systemctl restart containerd".`
}

export const cniVersionCheck: Check<PreflightContext> = {
  id: 'CNIVersion',
  async run(context) {
    if (context.builtInNetwork === false) return undefined
    const runtime = await runtimeOf(context)
    // CNIPlugins reports an unknown directory and missing plugins.
    if (typeof runtime === 'string') return undefined
    // The runtime calls loopback with a configuration of its own.
    const names = pluginsNeeded.filter((name) => name !== 'loopback')
    const paths = names.flatMap((name) => pluginPath(context, runtime.cniDirectories ?? [], name) ?? [])
    const plugins = await Promise.all(paths.map(async (path) => ({ path, versions: await context.machine.cniVersions(path) })))
    const old = plugins.filter(({ versions }) => versions?.includes(cniVersion) === false).map(({ path }) => path)
    if (old[0] !== undefined)
      return networkFinding(
        context,
        `these plugins do not support version ${cniVersion} of the CNI specification: ${old.join(', ')}`,
        `Unpack version 1.0 or later of the plugins from ${pluginsRelease} into ${posix.dirname(old[0])}.`,
      )
    const silent = plugins.find(({ versions }) => versions === undefined)
    if (!silent) return undefined
    return warn(
      `cannot check which versions of the CNI specification ${silent.path} supports`,
      sh`Check that this command lists ${cniVersion}: CNI_COMMAND=VERSION ${silent.path}`,
      kubeadmContinues,
    )
  },
}

export const sandboxImageCheck: Check<PreflightContext> = {
  id: 'SandboxImage',
  async run(context) {
    const runtime = await runtimeOf(context)
    if (typeof runtime === 'string' || runtime.sandboxImage === undefined)
      return warn(
        `cannot check the sandbox (pause) image: ${typeof runtime === 'string' ? runtime : 'the container runtime does not report it'}`,
        "Make sure that the sandbox image in the runtime's configuration is on this host or can be pulled.",
        kubeadmContinues,
      )
    if (runtime.hasSandboxImage || (await seemsPullable(context, runtime.sandboxImage))) return undefined
    const command = runtimeNamed(runtime.name)?.importCommand
    return warn(
      `the sandbox image ${runtime.sandboxImage} is not on this host, and its registry may be unreachable`,
      `On x86-64 and arm64 with containerd or Docker Engine, the kubelet imports a built-in one if the pull fails. On other hosts, no pod starts until you import it${command ? `: ${command} FILE` : '.'}`,
      kubeadmContinues,
    )
  },
}

/** Editing the effective configuration works whether or not the file has the key, and in every version of the file's format. */
function commandsToEnable(key: string): readonly string[] {
  return [
    `containerd config dump | sed 's/${key} = false/${key} = true/' > /etc/containerd/config.new`,
    'mv /etc/containerd/config.new /etc/containerd/config.toml',
    'systemctl restart containerd',
  ]
}

export const restrictOomScoreCommands: readonly string[] = commandsToEnable('restrict_oom_score_adj')
export const systemdDriverCommands: readonly string[] = commandsToEnable('SystemdCgroup')

const systemdDriverAdvice: ReadonlyMap<string, string> = new Map([
  [containerd.name, `For containerd, set SystemdCgroup = true in the options of runc: ${systemdDriverCommands.join(' && ')}`],
  [
    dockerEngine.name,
    'Add "exec-opts": ["native.cgroupdriver=systemd"] to /etc/docker/daemon.json, and run this command, which stops all containers: systemctl restart docker cri-docker',
  ],
])

const fixedOomScores = 'this host does not allow lowering OOM scores (it lacks CAP_SYS_RESOURCE, as in an unprivileged container)'

export const cgroupDriverCheck: Check<PreflightContext> = {
  id: 'CgroupDriver',
  async run(context) {
    if (!hasSystemd(context.machine.files)) return undefined
    const runtime = await runtimeOf(context)
    // The CRI check reports a runtime that does not respond.
    if (typeof runtime === 'string' || runtime.cgroupDriver !== 'cgroupfs') return undefined
    return warn(
      'the container runtime uses the cgroupfs driver on a host with systemd, so systemd does not account for the resources of pods',
      `Switch the runtime to the systemd driver, which needs a running dbus service. ${systemdDriverAdvice.get(runtime.name) ?? 'See its documentation.'}`,
      kubeadmContinues,
    )
  },
}

export const oomScoreCheck: Check<PreflightContext> = {
  id: 'OOMScore',
  async run(context) {
    const runtime = await runtimeOf(context)
    // Other checks report a runtime that does not respond and a user who is not root.
    if (typeof runtime === 'string' || !context.machine.isRoot()) return undefined
    const isDocker = runtime.name === dockerEngine.name
    if ((!isDocker && runtime.restrictsOomScore !== false) || (await context.machine.canLowerOomScore())) return undefined
    // Docker has no setting for this, but its OCI runtime may ignore the score.
    if (isDocker)
      return warn(
        `${fixedOomScores}, so Docker Engine cannot start pods with runc`,
        'Grant the host that capability, or use containerd.',
        kubeadmContinues,
      )
    return fail(
      `${fixedOomScores}, so containerd cannot start pods`,
      `Set restrict_oom_score_adj in containerd's configuration: ${restrictOomScoreCommands.join(' && ')}`,
    )
  },
}

export const socatCheck: Check<PreflightContext> = {
  id: 'FileExisting-socat',
  async run(context) {
    const runtime = await runtimeOf(context)
    if (typeof runtime === 'string' || runtime.name !== dockerEngine.name || context.machine.hasProgram('socat')) return undefined
    return warn(
      'socat not found in system path, and cri-dockerd needs it for "kubectl port-forward"',
      'Install the socat package.',
      kubeadmContinues,
    )
  },
}

/** Returns the next step when no runtime responds at an endpoint. */
export function missingRuntimeAdvice(machine: PreflightContext['machine'], endpoint: string): string {
  if (endpoint.endsWith('/docker.sock') || endpoint.endsWith('/dockershim.sock'))
    return `Docker Engine does not implement the CRI. Install cri-dockerd, and pass --cri-socket=unix://${dockerEngine.socket}.`
  const runtime = runtimeAt(endpoint) ?? containerd
  const start =
    runtime === containerd
      ? `Install a container runtime such as containerd${hostInstallHint(machine, 'containerd')} and start its service`
      : `Install that runtime and run "systemctl start ${servicesOf(runtime).join(' ')}"`
  return `${start}, or specify a different socket with --cri-socket.`
}

/** Returns the hint for installing a program on the host that preflight checks. */
export function hostInstallHint(machine: PreflightContext['machine'], program: string): string {
  const family = systemFamily('linux', (path) => machine.files.read(path))
  return installHint(family, program, { isRoot: machine.isRoot() })
}

/** Returns the runtime's settings, or the reason why they are unavailable. */
export function runtimeOf({ machine, node }: PreflightContext): Promise<InspectedRuntime | string> {
  return machine.runtime(socketPath(node.criSocket)).catch(messageOf)
}

/** Preflight downloads nothing, so it assumes that a pull works if the registry's name resolves. */
async function seemsPullable({ machine }: PreflightContext, image: string): Promise<boolean> {
  if (imageNameError(image)) return false
  const { registry } = parseImageName(image)
  // Locally built images are named localhost/NAME.
  return registry !== 'localhost' && machine.isNameKnown(registry.replace(/:\d+$/, ''))
}

function neededBy({ hasInternalLoopback }: InspectedRuntime): readonly string[] {
  return pluginsNeeded.filter((name) => name !== 'loopback' || !hasInternalLoopback)
}

function pluginPath({ machine }: PreflightContext, directories: readonly string[], name: string): string | undefined {
  return directories.map((directory) => posix.join(directory, name)).find((path) => machine.files.exists(path))
}

/** A node that does not know the pod network only warns, because another network may install its own plugins. */
function networkFinding({ builtInNetwork }: PreflightContext, cause: string, remedy: string): Finding {
  return builtInNetwork
    ? fail(cause, remedy)
    : warn(`${cause}. The built-in pod network needs that fixed, but another one may not`, remedy, kubeadmContinues)
}
