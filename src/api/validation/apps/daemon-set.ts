/** DaemonSets (apps/v1). */
import { sameJson } from '../../same-json.js'
import type { DaemonSet, DaemonSetUpdateStrategy } from '../../types/apps-v1.js'
import { templateWarnings } from '../core/pod-warnings.js'
import {
  immutableField,
  validateLongRunningTemplate,
  validateSelectorMatch,
  notDecremented,
  statusNumbers,
} from '../core/workload-template.js'
import { ratchetOf } from '../core/pod-template.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { atMost100Percent, validateIntOrPercent, intOrPercentValue } from '../numbers.js'
import { isEmptySelector, validateLabelSelector } from '../selectors.js'

function validateDaemonSet(errors: FieldErrors, { spec }: DaemonSet, old?: DaemonSet): void {
  const { selector, template, minReadySeconds, revisionHistoryLimit, updateStrategy } = spec ?? {}
  validateLabelSelector(errors, 'spec.selector', selector)
  // Without a selector nothing matches.
  if (!selector || !isEmptySelector(selector)) validateSelectorMatch(errors, 'spec.template', selector, template)
  else errors.invalid('spec.selector', selector, 'empty selector is invalid for daemonset')
  validateLongRunningTemplate(errors, 'spec.template', template, { owner: 'DaemonSet', ...ratchetOf(old?.spec?.template?.spec) })
  errors.nonNegative('spec.minReadySeconds', minReadySeconds)
  validateUpdateStrategy(errors, 'spec.updateStrategy', updateStrategy ?? {})
  errors.nonNegative('spec.revisionHistoryLimit', revisionHistoryLimit)
}

function validateUpdateStrategy(errors: FieldErrors, path: string, { type, rollingUpdate }: DaemonSetUpdateStrategy): void {
  if (type === 'OnDelete') return
  if (type !== 'RollingUpdate') return errors.notSupported(path, type ?? '', ['OnDelete', 'RollingUpdate'])
  if (!rollingUpdate) return errors.required(`${path}.rollingUpdate`)
  const { maxUnavailable, maxSurge } = rollingUpdate
  const at = `${path}.rollingUpdate`
  validateIntOrPercent(errors, `${at}.maxUnavailable`, maxUnavailable)
  validateIntOrPercent(errors, `${at}.maxSurge`, maxSurge)
  const [unavailable, surge] = [intOrPercentValue(maxUnavailable) !== 0, intOrPercentValue(maxSurge) !== 0]
  if (unavailable && surge) errors.invalid(`${at}.maxSurge`, maxSurge, 'may not be set when maxUnavailable is non-zero')
  if (!unavailable && !surge) errors.required(`${at}.maxUnavailable`, 'cannot be 0 when maxSurge is 0')
  atMost100Percent(errors, `${at}.maxUnavailable`, maxUnavailable)
  atMost100Percent(errors, `${at}.maxSurge`, maxSurge)
}

export const daemonSetRules: KindRules<DaemonSet> = {
  create: (errors, set) => validateDaemonSet(errors, set),
  update(errors, set, old) {
    immutableField(errors, 'spec.selector', set.spec?.selector, old.spec?.selector)
    validateDaemonSet(errors, set, old)
  },
  status(errors, { status }, old) {
    const given = status ?? { currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0 }
    statusNumbers(
      errors,
      given,
      'currentNumberScheduled',
      'numberMisscheduled',
      'desiredNumberScheduled',
      'numberReady',
      'observedGeneration',
    )
    statusNumbers(errors, given, 'updatedNumberScheduled', 'numberAvailable', 'numberUnavailable', 'collisionCount')
    notDecremented(errors, 'status.collisionCount', given.collisionCount, old.status?.collisionCount)
  },
  // An update repeats the warnings only if the template changed.
  warnings: ({ spec }, old) =>
    old && sameJson(spec?.template, old.spec?.template) ? [] : templateWarnings('spec.template', spec?.template),
}
