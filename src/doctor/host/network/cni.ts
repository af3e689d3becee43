import { posix } from 'node:path'
import { sh } from '../../../base/shell-word.js'
import { cniConfDirectory } from '../../../manifests/host-paths.js'
import { ageMs } from '../../objects/age.js'
import { type Check, withReason } from '../../findings/check.js'
import { podOn, productOf } from '../../checks/network/addons/addons.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { networkSubject, subjectOf } from '../../objects/subject.js'
import type { Hosts } from '../host.js'
import type { HostProblem } from '../service-problem.js'
import { binaryProblem, setDirectoryCommands } from './cni-binaries.js'
import { leaseProblem } from './cni-leases.js'
import { type CniFile, type CniSetup, cniSetup, configurationsIn } from './cni-setup.js'
import { type NodeContext, perNode } from './node-context.js'

/** A new node has no configuration until the add-on's pod has started there. */
const joinMs = 60_000

export const cni: Check<Hosts> = {
  id: 'host-cni',
  area: 'network',
  title: 'CNI configurations, plugin binaries and address leases that keep pods from starting',
  explanation: {
    reads: 'The CNI configuration, plugin binaries and address leases on each host.',
    manually: 'On the host, check that the first configuration file is valid, and that each plugin type in it has a binary.',
    commands: ['cat /etc/cni/net.d/*', 'ls -l /opt/cni/bin'],
  },
  run: perNode(async (context) => {
    const setup = await cniSetup(context)
    const problem = setup && (await problemOf(context, setup))
    return problem ? [{ ...problem, about: [networkSubject('PodNetwork', context.name)] }] : []
  }),
}

async function problemOf(context: NodeContext, setup: CniSetup): Promise<HostProblem | undefined> {
  const { active } = setup
  if (!active) return withoutConfiguration(context, setup)
  const broken = active.error ? invalid(context, active) : await binaryProblem(context, setup, active)
  return stray(context, setup, active, broken) ?? broken ?? leaseProblem(context, active)
}

/** Returns the commands that restart the add-on's pod, which writes its configuration when it starts. */
function restartAddon({ networks, name }: NodeContext): readonly string[] {
  const pods = networks.filter(productOf).flatMap((addon) => podOn(addon, name) ?? [])
  return pods.map((pod) => kubectlOn('delete', subjectOf('Pod', pod)))
}

async function withoutConfiguration(context: NodeContext, setup: CniSetup): Promise<HostProblem | undefined> {
  const { confDir, runtime } = setup
  const { name, view, node, nowMs, networks } = context
  const [elsewhere] = await configurationsIn(context, cniConfDirectory)
  if (elsewhere)
    return {
      cause: `${runtime.confKey} of ${runtime.service} on ${name} is ${confDir}, but the CNI configuration is in ${cniConfDirectory}`,
      evidence: [`${confDir} has no configuration, and ${cniConfDirectory} has ${elsewhere}`],
      remedy: `Set ${runtime.confKey} to ${cniConfDirectory}, and restart ${runtime.service}.`,
      commands: await setDirectoryCommands(context, setup, confDir, cniConfDirectory),
    }
  if (node && ageMs(nowMs, node) < joinMs) return undefined
  const others = (await view.list(confDir)).map((entry) => entry.name)
  const renamed = others.find((other) => /\.conf(list)?[.~_-]/.test(other))
  const original = renamed?.replace(/(\.conf(list)?)[.~_-].*$/, '$1')
  const restart = restartAddon(context)
  return {
    cause: `${name} has no CNI configuration in ${confDir}, so its pods get no network`,
    because: [
      networkSubject('NetworkAgent', name),
      ...networks.flatMap((addon) => podOn(addon, name) ?? []).map((pod) => subjectOf('Pod', pod)),
    ],
    evidence: [
      `${runtime.service} reads files that end in .conf, .conflist or .json, and the directory has ${others.join(', ') || 'no files'}`,
    ],
    ...(renamed
      ? {
          remedy: `Rename ${renamed} to ${original}.`,
          commands: [view.command(sh`mv ${`${confDir}/${renamed}`} ${`${confDir}/${original}`}`)],
        }
      : restart.length > 0
        ? { remedy: "Restart the network add-on's pod on the node, which writes the file.", commands: restart }
        : { remedy: 'Install a network add-on such as Cilium, Calico or Flannel, or check that its DaemonSet runs on the node.' }),
  }
}

function invalid(context: NodeContext, { path, error }: CniFile): HostProblem {
  const restart = restartAddon(context)
  return {
    ...withReason(`the CNI configuration ${path} on ${context.name} is invalid`, error),
    evidence: ['the container runtime uses the file that sorts first'],
    remedy: restart.length > 0 ? "Move the file away, and restart the network add-on's pod, which writes a new one." : 'Correct the file.',
    commands: restart.length > 0 ? [disable(context, path), ...restart] : [],
  }
}

const disable = ({ view }: NodeContext, path: string): string => view.command(sh`mv ${path} ${`${path}.disabled`}`)

/** A file is stray if it belongs to none of the node's add-ons, or if it is unusable and hides another one. */
function stray(context: NodeContext, { ignored }: CniSetup, file: CniFile, broken: HostProblem | undefined): HostProblem | undefined {
  const running = context.networks.filter((addon) => podOn(addon, context.name))
  const names = running.flatMap((addon) => [productOf(addon) ?? [], addon.subject.name.split('-')].flat())
  const content = `${posix.basename(file.path)} ${file.text}`
  const isOwned = names.some((word) => !/^(kube|cni|node|ds|net|network|agent)$/.test(word) && content.includes(word))
  const product = running.map(productOf).find(Boolean)
  // The built-in network removes its own file when another one precedes it.
  const hidden =
    ignored.find((name) => !product || name.includes(product)) ?? (product === 'quorate' ? 'the built-in pod network' : undefined)
  if (isOwned || !hidden || (!product && !file.error)) return undefined
  return {
    cause: `the stray CNI configuration ${file.path} on ${context.name} sorts first and hides ${hidden}`,
    evidence: [
      broken?.cause ?? `it uses the plugins ${file.plugins.map(({ type }) => type).join(', ')}, and belongs to no add-on on the node`,
    ],
    remedy: 'Move the file away, and recreate the pods that started on the node since it appeared.',
    commands: [disable(context, file.path), ...(ignored.length === 0 ? restartAddon(context) : [])],
    confidence: broken ? 'certain' : 'likely',
    symptom: 'setting',
  }
}
