/** DaemonSets (apps/v1). */
import { sameJson } from '../../same-json.js'
import type { DaemonSet, DaemonSetUpdateStrategy } from '../../types/apps-v1.js'
import { templateWarnings } from '../core/pod-warnings.js'
import {
  immutableField,
  longRunningTemplateFaults,
  validateSelectorMatch,
  notDecremented,
  statusNumbers,
} from '../core/workload-template.js'
import { ratchetOf } from '../core/pod-template.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { atMost100Percent, intOrPercentFaults, intOrPercentValue } from '../numbers.js'
import { isEmptySelector, labelSelectorFaults } from '../selectors.js'

function daemonSetFaults(faults: FieldErrors, { spec }: DaemonSet, old?: DaemonSet): void {
  const { selector, template, minReadySeconds, revisionHistoryLimit, updateStrategy } = spec ?? {}
  labelSelectorFaults(faults, 'spec.selector', selector)
  // Without a selector nothing matches.
  if (!selector || !isEmptySelector(selector)) validateSelectorMatch(faults, 'spec.template', selector, template)
  else faults.invalid('spec.selector', selector, 'empty selector is invalid for daemonset')
  longRunningTemplateFaults(faults, 'spec.template', template, { owner: 'DaemonSet', ...ratchetOf(old?.spec?.template?.spec) })
  faults.nonNegative('spec.minReadySeconds', minReadySeconds)
  updateStrategyFaults(faults, 'spec.updateStrategy', updateStrategy ?? {})
  faults.nonNegative('spec.revisionHistoryLimit', revisionHistoryLimit)
}

function updateStrategyFaults(faults: FieldErrors, path: string, { type, rollingUpdate }: DaemonSetUpdateStrategy): void {
  if (type === 'OnDelete') return
  if (type !== 'RollingUpdate') return faults.notSupported(path, type ?? '', ['OnDelete', 'RollingUpdate'])
  if (!rollingUpdate) return faults.required(`${path}.rollingUpdate`)
  const { maxUnavailable, maxSurge } = rollingUpdate
  const at = `${path}.rollingUpdate`
  intOrPercentFaults(faults, `${at}.maxUnavailable`, maxUnavailable)
  intOrPercentFaults(faults, `${at}.maxSurge`, maxSurge)
  const [unavailable, surge] = [intOrPercentValue(maxUnavailable) !== 0, intOrPercentValue(maxSurge) !== 0]
  if (unavailable && surge) faults.invalid(`${at}.maxSurge`, maxSurge, 'may not be set when maxUnavailable is non-zero')
  if (!unavailable && !surge) faults.required(`${at}.maxUnavailable`, 'cannot be 0 when maxSurge is 0')
  atMost100Percent(faults, `${at}.maxUnavailable`, maxUnavailable)
  atMost100Percent(faults, `${at}.maxSurge`, maxSurge)
}

export const daemonSetRules: KindRules<DaemonSet> = {
  create: (faults, set) => daemonSetFaults(faults, set),
  update(faults, set, old) {
    immutableField(faults, 'spec.selector', set.spec?.selector, old.spec?.selector)
    daemonSetFaults(faults, set, old)
  },
  status(faults, { status }, old) {
    const given = status ?? { currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0 }
    statusNumbers(
      faults,
      given,
      'currentNumberScheduled',
      'numberMisscheduled',
      'desiredNumberScheduled',
      'numberReady',
      'observedGeneration',
    )
    statusNumbers(faults, given, 'updatedNumberScheduled', 'numberAvailable', 'numberUnavailable', 'collisionCount')
    notDecremented(faults, 'status.collisionCount', given.collisionCount, old.status?.collisionCount)
  },
  // An update repeats the warnings only if the template changed.
  warnings: ({ spec }, old) =>
    old && sameJson(spec?.template, old.spec?.template) ? [] : templateWarnings('spec.template', spec?.template),
}
