import type { AnyContainer } from '../../../api/pods/containers.js'
import type { Container, Pod } from '../../../api/types/core-v1.js'
import { defaultSysctlsOf, sysctlName } from '../../pods/sysctls.js'
import { domainOf, hostnameOf } from '../../volumes/hosts-file.js'
import { expand } from '../../environment/expansion.js'
import type { Device, EnvironmentVariable, Mount } from '../../volumes/pod-resources.js'
import type { DeviceGrant } from '../../devices/messages.js'
import { type ContainerConfig, type ContainerMount, mountPropagation, type PodSandboxConfig, type UserNamespace } from './api/types.js'
import { criSignal } from './api/signals.js'
import { type ClusterDns, dnsConfigOf } from './dns-config.js'
import { containerAnnotations, containerLabels, podLabels, podLogDirectory } from './names.js'
import { type NodeResources, podResourcesOf, resourcesOf } from './resources.js'
import { containerSecurity, sandboxSecurity, type SecurityContextInput } from './security-context.js'

/** Builds the CRI configurations of sandboxes and containers. */
export interface SandboxFacts {
  /** /var/log/pods */
  readonly logsDir: string
  /** Returns the parent cgroup in the format of the cgroup driver. */
  cgroupParent(pod: Pod): string
  readonly dns: ClusterDns
  /** The defaultPodSysctls setting. */
  readonly defaultSysctls?: Readonly<Record<string, string>>
}

const protocols: Readonly<Record<string, number>> = { TCP: 0, UDP: 1, SCTP: 2 }

export function sandboxConfigOf(pod: Pod, attempt: number, facts: SandboxFacts, users: UserNamespace): PodSandboxConfig {
  const { name = '', namespace = '', uid = '', labels = {}, annotations = {} } = pod.metadata
  const { spec } = pod
  return {
    metadata: { name, namespace, uid, attempt },
    hostname: spec?.hostNetwork ? '' : sandboxHostname(pod, facts.dns.domain),
    logDirectory: `${facts.logsDir}/${podLogDirectory(namespace, name, uid)}`,
    dnsConfig: dnsConfigOf(pod, facts.dns),
    portMappings: portMappingsOf(pod),
    labels: { ...labels, ...podLabels(pod) },
    annotations,
    linux: {
      cgroupParent: facts.cgroupParent(pod),
      sysctls: {
        ...defaultSysctlsOf(pod, facts.defaultSysctls ?? {}),
        ...Object.fromEntries((spec?.securityContext?.sysctls ?? []).map((sysctl) => [sysctlName(sysctl.name), sysctl.value])),
      },
      securityContext: sandboxSecurity(pod, users),
      resources: podResourcesOf(pod),
    },
  }
}

/** With setHostnameAsFQDN, the kernel's host name is the FQDN (KEP-1797). */
function sandboxHostname(pod: Pod, domain: string): string {
  const short = hostnameOf(pod)
  const own = domainOf(pod, domain)
  return pod.spec?.setHostnameAsFQDN && own !== '' ? `${short}.${own}` : short
}

function portMappingsOf({ spec }: Pod) {
  if (spec?.hostNetwork) return []
  const all: readonly Container[] = [
    ...(spec?.containers ?? []),
    ...(spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy),
  ]
  return all
    .flatMap(({ ports = [] }) => ports)
    .map(({ protocol = 'TCP', containerPort, hostPort = 0, hostIP: hostIp = '' }) => ({
      protocol: protocols[protocol] ?? 0,
      containerPort,
      hostPort,
      hostIp,
    }))
}

export interface ContainerFacts {
  readonly pod: Pod
  readonly container: AnyContainer
  readonly attempt: number
  /** The image's user as the runtime reports it. */
  readonly image: SecurityContextInput['image']
  readonly imageRef: string
  readonly environment: readonly EnvironmentVariable[]
  readonly mounts: readonly Mount[]
  readonly devices: readonly Device[]
  /** The sandbox's user namespace. */
  readonly users: UserNamespace
  /** The settings for the container's devices. */
  readonly grants?: readonly DeviceGrant[]
  /** The host path of the termination message file. */
  readonly messageFile: string
  readonly node: NodeResources
  readonly security: Pick<SecurityContextInput, 'seccompDefault' | 'seccompDir' | 'targetId'>
}

export function containerConfigOf(facts: ContainerFacts): ContainerConfig {
  const { pod, container, attempt, users, grants = [] } = facts
  // The container's own variables override those of a device plugin.
  const own = new Set(facts.environment.map(({ name }) => name))
  const granted = grants.flatMap(({ envs }) => Object.entries(envs)).map(([name, value]) => ({ name, value }))
  const environment = [...granted.filter(({ name }) => !own.has(name)), ...facts.environment]
  const variables = new Map(environment.map(({ name, value }) => [name, value]))
  const expanded = (texts: readonly string[] = []) => texts.map((text) => expand(text, (name) => variables.get(name)))
  return {
    metadata: { name: container.name, attempt },
    image: { image: facts.imageRef, userSpecifiedImage: container.image ?? '' },
    command: expanded(container.command),
    args: expanded(container.args),
    workingDir: container.workingDir ?? '',
    envs: environment.map(({ name, value }) => ({ key: name, value })),
    mounts: [
      ...facts.mounts.map(criMount),
      ...grants.flatMap(({ mounts }) => mounts.map(grantedMount)),
      ...messageMount(container, facts.messageFile),
      // ID-mapped mounts preserve file ownership inside a user namespace.
    ].map((mount) => ({ ...mount, uidMappings: users.uids ?? [], gidMappings: users.gids ?? [] })),
    devices: [...facts.devices, ...grants.flatMap(({ devices }) => devices)],
    cdiDevices: grants.flatMap(({ cdiDevices }) => cdiDevices.map((name) => ({ name }))),
    labels: containerLabels(pod, container),
    annotations: {
      ...Object.assign({}, ...grants.map(({ annotations }) => annotations)),
      ...containerAnnotations(pod, container, attempt),
    },
    logPath: `${container.name}/${attempt}.log`,
    stdin: container.stdin ?? false,
    stdinOnce: container.stdinOnce ?? false,
    tty: container.tty ?? false,
    stopSignal: criSignal(container.lifecycle?.stopSignal),
    linux: {
      resources: resourcesOf(pod, container, facts.node),
      securityContext: containerSecurity({ pod, container, users, image: facts.image, ...facts.security }),
    },
  }
}

function grantedMount({ containerPath, hostPath, readOnly }: DeviceGrant['mounts'][number]): ContainerMount {
  return { containerPath, hostPath, readonly: readOnly }
}

function criMount({ containerPath, hostPath, readOnly, recursiveReadOnly, propagation, selinuxRelabel }: Mount): ContainerMount {
  return {
    containerPath,
    hostPath,
    readonly: readOnly,
    selinuxRelabel,
    recursiveReadOnly,
    propagation: mountPropagation[propagation],
  }
}

function messageMount({ terminationMessagePath }: AnyContainer, hostPath: string): ContainerMount[] {
  return terminationMessagePath && hostPath !== '' ? [{ containerPath: terminationMessagePath, hostPath, selinuxRelabel: true }] : []
}
