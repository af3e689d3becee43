/** Guesses what a client meant by the name of a Service that does not exist. */
import { keyOf } from '../../../api/object.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { selectsPod } from '../../../dependencies/graph.js'
import type { Advice } from '../../findings/check.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectOf, subjectText } from '../../objects/subject.js'
import { spells } from '../../objects/typos.js'
import { declared } from './container-ports.js'
import { isMisspelled } from './nearest-workload.js'
import { templatesOf } from './templates.js'

const use = (hosts: readonly string[], what: string): Advice => ({
  remedy: `In the application's configuration, use ${hosts.slice(0, 3).join(' or ')} to reach ${what}.`,
})

/** Returns advice if a Service, a workload or a StatefulSet's pod nearly has the name in `key`, or in the variable that holds it. */
export async function meantHost(cluster: Snapshot, key: string, variable = ''): Promise<Advice | undefined> {
  const [namespace = '', name = ''] = key.split('/')
  const all = cluster.services
  const templates = templatesOf(cluster)
  const set = cluster.known.statefulSets?.find(
    ({ metadata }) => metadata.namespace === namespace && metadata.name === /^(.+)-\d+$/.exec(name)?.[1],
  )
  if (set?.spec?.serviceName) return use([`${name}.${set.spec.serviceName}`], `that pod of StatefulSet ${set.metadata.name}`)

  const services = all.filter(({ metadata }) => metadata.namespace === namespace)
  const named = templates.find(({ workload }) => workload.namespace === namespace && workload.name === name)
  // Charts put the name of their release before a name, and people put "-service" after it.
  const isNear = (own: string) => isMisspelled(own, name) || own.endsWith(`-${name}`) || bare(own) === bare(name) || spells(variable, own)
  const near = services.filter((each) => isNear(each.metadata.name ?? '') || (named && selectsPod(each, named.pod)))
  const names = near.map(({ metadata }) => metadata.name ?? '')
  if (names.length > 0) return use(names, `the existing Service in namespace ${namespace}`)

  if (named?.workload.kind === 'Deployment' || named?.workload.kind === 'StatefulSet')
    return exposeAdvice(cluster, named.workload, named.pod)

  const hosts = all.filter(({ metadata }) => metadata.name === name).map(({ metadata }) => `${name}.${metadata.namespace}`)
  return hosts.length > 0 ? use(hosts, 'the Service of that name in another namespace') : undefined
}

async function exposeAdvice(cluster: Snapshot, workload: Subject, pod: Pod): Promise<Advice> {
  const remedy = `Create the Service. ${subjectText(workload)} has that name, but only Services have DNS names.`
  const quotas = await unlessFailed(cluster.list(resources.resourceQuotas, workload.namespace))
  const full = quotas?.find(({ status }) =>
    ['services', 'count/services'].some((key) => Number(status?.used?.[key]) >= Number(status?.hard?.[key])),
  )
  if (full)
    return {
      remedy: `ResourceQuota ${keyOf(full)} allows no more Services, so raise it first. ${remedy}`,
      commands: [kubectlOn('edit', subjectOf('ResourceQuota', full))],
    }
  const canExpose = workload.kind === 'Deployment' && declared(pod).length > 0
  return { remedy, commands: [canExpose ? kubectlOn('expose', workload) : sh`kubectl get services -n ${workload.namespace}`] }
}

/** Returns the advice for a missing Service that nothing resembles. */
export const missingServiceAdvice = (key: string): Advice => ({
  remedy: "Create the Service, or correct its name in the application's configuration. List the existing Services.",
  commands: [sh`kubectl get services -n ${key.split('/')[0]}`],
})

/** Returns the text to follow "does not exist". Installers add prefixes and choose namespaces, and a reference is easily left behind. */
export function similarServiceText(cluster: Snapshot, namespace: string, name: string): string {
  const services = cluster.known.services ?? []
  const near = services.find(
    ({ metadata: { name: own = '', namespace: home } }) =>
      home === namespace && (own.endsWith(`-${name}`) || name.endsWith(`-${own}`) || isMisspelled(own, name)),
  )
  const similar = near ?? services.find(({ metadata }) => metadata.name === name)
  return similar ? `, but Service ${keyOf(similar)} does` : ''
}

const bare = (name: string): string => name.replace(/-(?:service|svc|master|primary)$/, '')
