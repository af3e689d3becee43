/** Adds a validation that depends on the server's settings to pods and to all kinds with a pod template. */
import type { UnknownObject } from '../../../api/object.js'
import type { PodSpec } from '../../../api/types/core-v1.js'
import type { FieldErrors } from '../../../api/validation/field-errors.js'
import type { KindRules } from '../../../api/validation/kind-rules.js'
import { isRecord } from '../../../base/record.js'
import type { Strategy } from '../strategy.js'

export interface CheckedSpec {
  readonly object: UnknownObject
  readonly path: string
  readonly spec: PodSpec
  /** The spec before an update. */
  readonly oldSpec: PodSpec | undefined
}

type Check = (errors: FieldErrors, checked: CheckedSpec) => void
type UpdateRule = KindRules<UnknownObject>['update']

const podSpecPaths: Readonly<Record<string, string>> = {
  '/pods': 'spec',
  '/podtemplates': 'template.spec',
  '/replicationcontrollers': 'spec.template.spec',
  'apps/daemonsets': 'spec.template.spec',
  'apps/deployments': 'spec.template.spec',
  'apps/replicasets': 'spec.template.spec',
  'apps/statefulsets': 'spec.template.spec',
  'batch/cronjobs': 'spec.jobTemplate.spec.template.spec',
  'batch/jobs': 'spec.template.spec',
}

/** Returns the strategies with rules that also run `check`. */
export function withPodSpecCheck(strategies: ReadonlyMap<string, Strategy>, check: Check): ReadonlyMap<string, Strategy> {
  return new Map(
    [...strategies].map(([key, strategy]) => {
      const path = podSpecPaths[key]
      return [key, path && strategy.rules ? { ...strategy, rules: withCheck(strategy.rules, path, check) } : strategy]
    }),
  )
}

function withCheck(rules: KindRules<UnknownObject>, path: string, check: Check): KindRules<UnknownObject> {
  const keys = path.split('.')
  const specOf = (object: unknown) => keys.reduce((at, key) => (isRecord(at) ? at[key] : undefined), object) as PodSpec | undefined
  const run = (errors: FieldErrors, object: UnknownObject, old?: UnknownObject): void => {
    const spec = specOf(object)
    if (spec) check(errors, { object, path, spec, oldSpec: specOf(old) })
  }
  const checked =
    (rule: UpdateRule): UpdateRule =>
    (errors, object, old) => {
      rule(errors, object, old)
      run(errors, object, old)
    }
  return {
    ...rules,
    create(errors, object) {
      rules.create(errors, object)
      run(errors, object)
    },
    update: checked((errors, object, old) => rules.update(errors, object, old)),
    subresources: Object.fromEntries(Object.entries(rules.subresources ?? {}).map(([name, rule]) => [name, checked(rule)])),
  }
}
