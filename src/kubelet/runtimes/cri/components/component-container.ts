/**
 * Turns a container with the image `quorate/NAME` into one that a CRI runtime can run. No such image exists: the root file system is the
 * runtime's sandbox image, and its programs are mounted from the host. Everything else in the pod's spec applies as for any image.
 */
import { basename, join } from 'node:path'
import { isWithin } from '../../../../base/is-within.js'
import { writeFileAtomically } from '../../../../base/node/files.js'
import { shellWord } from '../../../../base/shell-word.js'
import { timeoutScaleEnvironment } from '../../../../base/timeout-scale.js'
import { etcdEnvironment } from '../../../../base/etcd-environment.js'
import type { Pod } from '../../../../api/types/core-v1.js'
import { RuntimeError } from '../../../runtime.js'
import type { ContainerConfig } from '../api/types.js'
import { annotation, label } from '../names.js'
import {
  type Bind,
  commandDirectory,
  containerEntry,
  containerShell,
  hostBinds,
  hostEtcdPath,
  type Installation,
  trustEnvironment,
} from './installation.js'

export interface ComponentOptions extends Installation {
  /** The names of Quorate's components. */
  readonly names: readonly string[]
  readonly nodeFlags: readonly string[]
  /** Default environment variables. A container's own variables override them. */
  readonly environment: Readonly<Record<string, string>>
}

/** The contents of a `quorate/NAME` image on this host. */
export interface ComponentImage {
  readonly name: string
  /** The program that a manifest's command names, such as "kube-proxy". */
  readonly command: string
  /** The command line that replaces that program. */
  readonly entrypoint: readonly string[]
  readonly environment: Readonly<Record<string, string>>
  readonly binds: readonly Bind[]
}

/** The components that can open the embedded store. */
const storeUsers = ['etcd', 'kube-apiserver']
const searchPath = `${commandDirectory}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`

/** Throws a RuntimeError if there is no such component, or if its program is not installed. */
export function componentImage(name: string, pod: Pod, options: ComponentOptions): ComponentImage {
  const { node, names, nodeFlags } = options
  if (!names.includes(name))
    throw new RuntimeError('ErrImagePull', `image names that start with quorate/ are reserved, and "${name}" is not a Quorate component`)
  const environment = { PATH: searchPath, ...trustEnvironment(), ...timeoutScaleEnvironment(), ...options.environment }
  // Pod Security's baseline level forbids hostNetwork, so a pod that it admits never gets the host's tools.
  const needs = { hostTools: pod.spec?.hostNetwork === true, embeddedStore: storeUsers.includes(name) }
  if (name !== 'etcd-host')
    return {
      name,
      command: name,
      entrypoint: [node, ...nodeFlags, containerEntry, name],
      environment,
      binds: hostBinds(node, options, needs),
    }
  const etcd = hostEtcdPath(process.env)
  if (!etcd) throw new RuntimeError('CreateContainerError', "cannot find etcd in the kubelet's PATH. Install etcd on this host.")
  return {
    name,
    command: 'etcd',
    entrypoint: [etcd],
    environment: { ...environment, ...etcdEnvironment() },
    binds: hostBinds(etcd, options, needs),
  }
}

/** Returns the image with its program on the PATH, for `kubectl exec` and shells. It writes that script to a directory of the host. */
export function withCommandScript(image: ComponentImage, directory: string): ComponentImage {
  const hostPath = join(directory, image.command)
  writeFileAtomically(hostPath, `#!${containerShell}\nexec ${image.entrypoint.map(shellWord).join(' ')} "$@"\n`, {
    mode: 0o755,
    ignoreUmask: true,
  })
  return { ...image, binds: [...image.binds, { hostPath, containerPath: `${commandDirectory}/${image.command}` }] }
}

/** Returns the configuration with the component's command, environment and mounts. */
export function withComponent(config: ContainerConfig, image: ComponentImage): ContainerConfig {
  const [program = image.command, ...flags] = config.command
  const defaults = Object.entries(image.environment).filter(([key]) => !config.envs.some((variable) => variable.key === key))
  const volumes = config.mounts.map(({ containerPath }) => containerPath.replace(/\/+$/, ''))
  const binds = image.binds.filter(({ containerPath }) => !volumes.some((volume) => isWithin(containerPath, volume)))
  return {
    ...config,
    // The runtime looks up any other program, and reports a misspelled one as it would for a real image.
    command: basename(program) === image.command ? [...image.entrypoint, ...flags] : config.command,
    envs: [...defaults.map(([key, value]) => ({ key, value })), ...config.envs],
    mounts: [...binds.map((bind) => ({ ...bind, readonly: true })), ...config.mounts],
    labels: { ...config.labels, [label.component]: image.name },
    annotations: {
      ...config.annotations,
      [annotation.image]: config.image.userSpecifiedImage ?? '',
      // A component writes no termination message, so the pod's status shows the error from its log.
      [annotation.terminationMessagePolicy]: 'FallbackToLogsOnError',
    },
  }
}
