/** Finds the flag, volume or probe that breaks a control plane component. One mistake trips several rules, so only the first is reported. */
import { isReady } from '../../../api/conditions.js'
import { resources } from '../../../client/resources.js'
import type { Check, Finding } from '../../findings/check.js'
import { staticPodOn } from '../../checks/control-plane/components.js'
import { named } from '../../objects/lookups.js'
import { shownLines } from '../../logs/log-lines.js'
import { componentSubject, flagsSubject, oldMemberSubject } from '../../objects/subject.js'
import { certificatesSubject } from '../components.js'
import type { Hosts } from '../host.js'
import { addressesSubject } from '../network/address.js'
import { allFindings, perHost } from '../per-host.js'
import { etcdAnswers } from './etcd/survey.js'
import { defaultsFor } from './expected.js'
import { allInstances, editCommands, type Instance, instancesOn, logOf } from './instances.js'
import { portTaken, unauthenticatedProbe, wrongAdvertiseAddress, wrongBindAddress, wrongProbe, wrongSecurePort } from './rules/addresses.js'
import {
  disabledControllers,
  missingAuthorizer,
  missingSigner,
  wrongClusterCidr,
  wrongLeaderElection,
  wrongServiceRange,
} from './rules/behavior.js'
import { differingFlag, differingVersion } from './rules/drift.js'
import { unusableData, wrongDataDirectory, wrongMemberUrls } from './rules/etcd-member.js'
import { wrongEtcdServers } from './rules/etcd-servers.js'
import { missingFile, missingHostPath, undefinedVolume, wrongFile } from './rules/files.js'
import { invalidValue, missingFlag, onlyDifference, rejectedFlag, unknownFlag } from './rules/flags.js'
import { wrongKubeletAccess } from './rules/kubelet-access.js'
import { noHostNetwork, unknownField, wrongCommand, wrongImage, wrongResources } from './rules/program.js'
import { listIfAllowed, type Problem, type Rule, type Site } from './rules/rule.js'
import { noDefaultProfile } from './rules/scheduler-profiles.js'
import { causeOnNode } from './same-mistake.js'

/** In the order in which a pod would fail. The rules with the weakest evidence come last. */
const rules: readonly Rule[] = [
  unknownField,
  undefinedVolume,
  wrongResources,
  missingHostPath,
  wrongCommand,
  unknownFlag,
  invalidValue,
  missingFile,
  wrongFile,
  missingFlag,
  noHostNetwork,
  wrongEtcdServers,
  wrongMemberUrls,
  wrongDataDirectory,
  unusableData,
  wrongSecurePort,
  wrongBindAddress,
  wrongAdvertiseAddress,
  wrongProbe,
  unauthenticatedProbe,
  wrongClusterCidr,
  portTaken,
  missingAuthorizer,
  wrongLeaderElection,
  wrongServiceRange,
  rejectedFlag,
  wrongImage,
  disabledControllers,
  noDefaultProfile,
  missingSigner,
  wrongKubeletAccess,
  onlyDifference,
  differingFlag,
  differingVersion,
]

export const componentConfiguration: Check<Hosts> = {
  id: 'component-configuration',
  area: 'control-plane',
  title: 'a control plane component with a wrong command, image, flag, file, volume, port or probe',
  explanation: {
    reads: 'The static pod manifests or systemd units on each host, the files that they name, and the logs of the components.',
    manually: 'On the host, check that each path in a flag exists and is mounted, and that each address has a listener.',
    commands: ['cat /etc/kubernetes/manifests/COMPONENT.yaml', 'crictl logs CONTAINER'],
  },
  run: perHost(async (host, hosts) =>
    allFindings(
      (await instancesOn(host))
        .filter(runsDirectly)
        .filter(isAsLoaded)
        .map((instance) => inspect(instance, hosts)),
    ),
  ),
}

/** Returns false if a shell or another wrapper starts the component, whose flags are then not in the manifest's command. */
const runsDirectly = ({ manifest }: Instance): boolean => !/(^|\/)(sh|bash|go-runner)$/.test(manifest?.argv[0] ?? '')

/** Returns false for a unit that is invalid or has changed since systemd read it, which the check of services reports. */
const isAsLoaded = ({ unit }: Instance): boolean => !unit || (unit.loadState === 'loaded' && !unit.needsReload)

async function inspect(instance: Instance, hosts: Hosts): Promise<Finding[]> {
  const [all, isFailing] = await Promise.all([allInstances(hosts), failsByItself(instance, hosts)])
  const peers = all.filter(({ component, host }) => component === instance.component && host !== instance.host)
  const site: Site = {
    ...instance,
    hosts,
    all,
    peers,
    defaults: defaultsFor(instance),
    isFailing,
    log: isFailing ? await logOf(instance) : [],
  }
  let risk: Problem | undefined
  for (const rule of rules) {
    const problem = await rule(site)
    if (problem && !problem.isRisk) return [findingOf(site, problem)]
    risk ??= problem
  }
  return risk ? [findingOf(site, risk)] : []
}

async function failsByItself({ host, component, manifest, unit }: Instance, hosts: Hosts): Promise<boolean> {
  if (unit?.isStopped) return false
  if (!manifest && !unit)
    return (await etcdAnswers(hosts)).some(({ node, status, isUnknown }) => node === host.node && !status && !isUnknown)
  const isDown = (name: string) => host.components.some((each) => each.name === name && !each.isServing)
  const isStoreDown = isDown('etcd') || hosts.shared.some(({ name, isServing }) => name === 'store' && !isServing)
  const isBlocked = component === 'etcd' ? false : component === 'kube-apiserver' ? isStoreDown : isDown('kube-apiserver') && !hosts.api
  if (isBlocked) return false
  if (isDown(component)) return true
  if (unit) return !unit.isRunning
  // Also check the mirror pod, because a container that crashes is running now and then.
  const { namespace, name } = staticPodOn(host.node, component)
  const mirror = named(await listIfAllowed(hosts, resources.pods), name, namespace)
  return mirror !== undefined && !isReady(mirror) && (mirror.status?.containerStatuses?.[0]?.restartCount ?? 0) > 0
}

function findingOf(site: Site, problem: Problem): Finding {
  const { what, reason, mentions, remedy, edits = [], scripts = [], evidence = [], about = [], mayBeInFile, isLikely, isRisk } = problem
  const { component, host, view, file, log } = site
  return {
    ...causeOnNode(view.shown(file), host.node, ` ${what}`, reason),
    mentions,
    about: [
      componentSubject(component, host.node),
      staticPodOn(host.node, component),
      ...about,
      ...(mayBeInFile ? [] : [flagsSubject(component, host.node)]),
    ],
    because: [oldMemberSubject(host.node), addressesSubject(component, host.node), ...(mayBeInFile ? [certificatesSubject(host)] : [])],
    evidence: [...evidence, ...shownLines(log)],
    remedy,
    commands: [...editCommands(site, edits), ...scripts.map(view.command)],
    isClusterWide: true,
    ...(isLikely ? { confidence: 'likely', symptom: 'setting' } : {}),
    ...(isRisk ? { isRisk } : {}),
  }
}
