/** Checks for pod networks other than the built-in one: that the runtime will find their plugins, and that two networks do not meet. */
import { sh } from '../../base/shell-word.js'
import { containerd } from '../../kubelet/runtimes/cri/known-runtimes.js'
import { cniConfDirectory } from '../../manifests/host-paths.js'
import { conflistName, isOtherConfig } from '../../network/cni/conflist.js'
import { type Check, kubeadmContinues, warn } from './check.js'
import type { PreflightContext } from './context.js'
import { pluginDirectoryAdvice, runtimeOf } from './runtime-checks.js'

/** The manifests of Flannel, Calico and Cilium install their plugins here. */
const pluginDirectory = '/opt/cni/bin'

export const cniDirectoryCheck: Check<PreflightContext> = {
  id: 'CNIPluginDirectory',
  async run(context) {
    if (context.builtInNetwork !== false) return undefined
    const runtime = await runtimeOf(context)
    const directories = typeof runtime === 'string' ? [] : (runtime.cniDirectories ?? [])
    const [first] = directories
    if (typeof runtime === 'string' || first === undefined)
      return warn(
        "cannot check the container runtime's CNI plugin directory",
        `Make sure that it is ${pluginDirectory}, where most pod networks install their plugins.`,
        kubeadmContinues,
      )
    if (directories.some((directory) => directory.replace(/\/$/, '') === pluginDirectory)) return undefined
    return warn(
      `the container runtime looks for CNI plugins in ${directories.join(', ')}, but most pod networks install theirs in ${pluginDirectory}`,
      runtime.name === containerd.name
        ? `Before you install the pod network, run: ${switchDirectoryCommands(first).join(' && ')}`
        : pluginDirectoryAdvice(runtime, pluginDirectory),
      kubeadmContinues,
    )
  },
}

/** Editing the effective configuration works for both bin_dir and bin_dirs, and whether or not the file has the key. */
export function switchDirectoryCommands(from: string): readonly string[] {
  return [
    `mkdir -p ${pluginDirectory}`,
    sh`cp -u ${from}/* ${pluginDirectory}/`,
    sh`containerd config dump | sed ${`s#${from}#${pluginDirectory}#`} > /etc/containerd/config.new`,
    'mv /etc/containerd/config.new /etc/containerd/config.toml',
    'systemctl restart containerd',
  ]
}

export const cniConfigurationCheck: Check<PreflightContext> = {
  id: 'CNIConfiguration',
  run({ machine, builtInNetwork }) {
    const names = machine.files.list(cniConfDirectory).sort()
    const pathsOf = (some: readonly string[]): string[] => some.map((name) => `${cniConfDirectory}/${name}`)
    if (builtInNetwork === false)
      return names.includes(conflistName)
        ? warn(
            `${cniConfDirectory}/${conflistName} is left from the built-in pod network, which this cluster does not use`,
            'Remove that network from this host: quorate network --cleanup',
            kubeadmContinues,
          )
        : undefined
    const others = names.filter(isOtherConfig)
    const [first] = others
    if (first === undefined) return undefined
    const effect =
      first < conflistName
        ? 'The container runtime will use it instead of the built-in pod network'
        : 'The built-in pod network will take precedence over it'
    return warn(
      `found the CNI configuration of another network: ${pathsOf(others).join(', ')}. ${effect}`,
      'If the cluster should not use that network, move the configuration out of that directory. If it should, create the cluster with "quorate init --no-pod-network".',
      kubeadmContinues,
    )
  },
}
