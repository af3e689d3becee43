/** Checks the command line that a control plane component will run, after extraArgs and patches, and the files that it names. */
import { posix } from 'node:path'
import type { Container, PodSpec } from '../../../api/types/core-v1.js'
import { flagsIn } from '../../../base/flags-in.js'
import { isWithin } from '../../../base/is-within.js'
import { warning } from '../../../base/warning.js'
import { componentOf } from '../../../kubelet/runtimes/native/native-runtime.js'
import type { ControlPlaneComponentName } from '../../../manifests/control-plane.js'
import type { StaticPod } from '../../../manifests/static-pod.js'
import { checkCommandLine, checkFlagFile } from '../../../component-base/components/check-args.js'
import type { Flags } from '../../../component-base/flags/flags.js'
import { privilegedAddOns } from '../../../component-base/ignored/ignored-flags.js'
import type { NodeFiles } from '../../machine/node-files.js'
import { pathsIn } from '../../manifests/container-pod.js'
import { componentPod, manifestPath } from '../../manifests/manifests.js'
import type { PatchSet } from '../../patches/patches.js'
import type { ClusterConfiguration, InitConfiguration } from '../types.js'
import type { Findings } from './findings.js'

/** The inputs from which a node's manifests are generated. */
export interface ControlPlaneSettings {
  readonly init: InitConfiguration
  readonly cluster: ClusterConfiguration
  readonly files: NodeFiles
  readonly patches?: PatchSet | undefined
  /** The pods in which an upgrade keeps hand edits. They include the patches. */
  readonly editedPods?: readonly StaticPod[]
}

const sections = { 'kube-apiserver': 'apiServer', 'kube-controller-manager': 'controllerManager', 'kube-scheduler': 'scheduler' } as const

/** Throws QuorateError BadPatch for a patch that cannot be applied. */
export async function reviewControlPlane(
  component: ControlPlaneComponentName,
  settings: ControlPlaneSettings,
  findings: Findings,
): Promise<void> {
  const { cluster, files, patches } = settings
  const section = sections[component]
  const edited = settings.editedPods?.find(({ metadata }) => metadata.name === component)
  const places = [
    ...(edited ? [`the edits of ${manifestPath(component)}`] : []),
    ...(cluster[section].extraArgs?.length ? [`ClusterConfiguration: ${section}.extraArgs`] : []),
    ...(patches?.targets.has(component) ? [`the patches of ${component}`] : []),
  ]
  if (places.length === 0) return
  const where = places.join(' and ')
  const pod = podOf(component, settings)
  const spec = (edited ?? patches?.apply(component, pod) ?? pod).spec as Partial<PodSpec> | undefined
  const container = spec?.containers?.find(({ name }) => name === component)
  const [command = '', ...words] = commandOf(container)
  if (!container || componentOf(container.image ?? '') !== component || posix.basename(command) !== component) {
    findings.unchecked.add(`${where}: the flags were not checked, because the pod does not run Quorate's ${component}.`)
    return
  }
  if (words.some((word) => word.includes('$('))) {
    findings.unchecked.add(`${where}: the flags were not checked, because they refer to environment variables.`)
    return
  }
  const { flags, ...checked } = await checkCommandLine(component, words)
  findings.add(where, checked)
  findings.add(where, { ignored: privilegedAddOns(flags) })
  const probePort = container.ports?.find(({ name }) => name === 'probe-port')?.containerPort
  const usesProbePort = container.livenessProbe?.httpGet?.port === 'probe-port'
  if (usesProbePort && probePort !== undefined && probePort !== flags.int('secure-port')) {
    const nextStep = component === 'kube-apiserver' ? 'Set localAPIEndpoint.bindPort instead.' : 'Change probe-port with a patch.'
    findings.errors.add(
      `${where}: --secure-port is ${flags.string('secure-port')}, but the pod's probes use port ${probePort} and would fail. ${nextStep}`,
    )
  }
  // The paths of the generated flags are those of files that the command creates.
  const plain = podOf(component, { ...settings, cluster: { ...cluster, [section]: {} } }).spec as PodSpec
  const generated = new Set(pathsIn(commandOf(plain.containers[0])).map(({ path }) => path))
  const onHost = (path: string): string | undefined => hostPathOf(path, container, spec?.volumes)
  for (const { flag, path, isWritten } of pathsIn([...words, ...[...flagsIn(words)].map(([name, value]) => `--${name}=${value}`)]))
    if (!isWritten && !generated.has(path)) await reviewFile({ component, where, flag, path, flags, files, onHost }, findings)
}

function podOf(component: ControlPlaneComponentName, { init, cluster, files }: ControlPlaneSettings): StaticPod {
  const { nodeRegistration, localAPIEndpoint: endpoint, timeouts } = init
  const owner = { cluster, nodeName: nodeRegistration.name, endpoint, startTimeout: timeouts.controlPlaneComponentHealthCheck }
  return componentPod(component, owner, files)
}

function commandOf(container: Container | undefined): string[] {
  return [...(container?.command ?? []), ...(container?.args ?? [])].map(String)
}

/** Returns the host's path for a path in the container, or undefined if no hostPath volume provides it. */
function hostPathOf(path: string, { volumeMounts = [] }: Container, volumes: PodSpec['volumes']): string | undefined {
  const [mount] = volumeMounts
    .filter(({ mountPath }) => isWithin(path, posix.resolve(mountPath)))
    .toSorted((a, b) => b.mountPath.length - a.mountPath.length)
  if (!mount) return undefined
  const source = volumes?.find(({ name }) => name === mount.name)?.hostPath?.path
  return source && posix.join(source, mount.subPath ?? '', posix.relative(mount.mountPath, path))
}

interface NamedFile {
  readonly component: string
  readonly where: string
  readonly flag: string
  readonly path: string
  readonly flags: Flags
  readonly files: NodeFiles
  readonly onHost: (path: string) => string | undefined
}

async function reviewFile({ component, where, flag, path, flags, files, onHost }: NamedFile, findings: Findings): Promise<void> {
  const hostPath = onHost(path)
  if (hostPath === undefined || !files.exists(hostPath)) {
    const cause =
      hostPath === undefined
        ? 'no hostPath volume of the pod contains it. Mount the file'
        : `${hostPath} does not exist on this host. Create the file`
    const line = `${where}: the file of --${flag} was not checked, because ${cause} before ${component} starts.`
    findings.warnings.add(warning(line, { changesNoResult: 'the command waits for the component, and fails if it does not start' }))
    findings.unchecked.add(line)
    return
  }
  const checked = await checkFlagFile(component, flag, { flags, resolvePath: (each) => files.locate(onHost(each) ?? each) })
  if (checked) findings.add(where, checked)
  else findings.unchecked.add(`${where}: the contents of ${path}, which --${flag} names, were not checked.`)
}
