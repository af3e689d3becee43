/** The rule for the profiles in the scheduler's configuration file. */
import { resources } from '../../../../client/resources.js'
import { fieldsOf } from '../../../objects/fields.js'
import { defaultScheduler } from '../../../checks/workload/unschedulable.js'
import { yamlIn } from '../../../objects/parsing.js'
import { schedulerSubjects } from '../../../objects/subject.js'
import { podsText } from '../../../objects/workloads.js'
import { pathOnHost } from '../instances.js'
import { listIfAllowed, type Rule } from './rule.js'

/** Returns no names for an invalid file, which the scheduler itself reports. */
function profileNames(text: string): readonly string[] {
  const { profiles } = fieldsOf(yamlIn(text))
  return Array.isArray(profiles) ? profiles.map((profile) => String(profile?.schedulerName ?? defaultScheduler)) : []
}

/** A list of profiles replaces the default profile. Another scheduler can have that name, so the rule needs a pod that waits. */
export const noDefaultProfile: Rule = async (site) => {
  const config = site.component === 'kube-scheduler' ? site.flags.get('config') : undefined
  const path = config && pathOnHost(site, config)
  if (!path) return undefined
  const names = profileNames((await site.view.file(path)) ?? '')
  if (names.length === 0 || names.includes(defaultScheduler)) return undefined
  const [pod, ...others] = (await listIfAllowed(site.hosts, resources.pods)).filter(
    ({ spec, status }) => spec?.schedulerName === defaultScheduler && !spec.nodeName && !status?.conditions?.length,
  )
  if (!pod) return undefined
  return {
    what: `sets --config=${config}, which has no profile named ${defaultScheduler}, only ${names.join(', ')}`,
    remedy: `Add a profile with schedulerName: ${defaultScheduler} to ${site.view.shown(path)}, and restart kube-scheduler.`,
    evidence: [`${podsText([pod, ...others])}: waiting for ${defaultScheduler}`],
    about: schedulerSubjects,
  }
}
