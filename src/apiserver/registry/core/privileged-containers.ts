/**
 * The validation that --allow-privileged=false adds to pods and pod templates. Unlike Kubernetes, it exempts Quorate's
 * kube-proxy and pod network in kube-system, so that a cluster with the flag still has a network.
 */
import type { UnknownObject } from '../../../api/object.js'
import type { PodSpec } from '../../../api/types/core-v1.js'
import { everyContainer } from '../../../api/validation/core/pod-spec.js'
import type { FieldErrors } from '../../../api/validation/field-errors.js'
import type { KindRules } from '../../../api/validation/kind-rules.js'
import { isRecord } from '../../../base/record.js'
import type { Strategy } from '../strategy.js'
import { runsOnlyAddOn } from './add-on-containers.js'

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

/** Returns the strategies with rules that also reject privileged and HostProcess containers. */
export function forbidPrivileged(strategies: ReadonlyMap<string, Strategy>): ReadonlyMap<string, Strategy> {
  return new Map(
    [...strategies].map(([key, strategy]) => {
      const path = podSpecPaths[key]
      return [key, path && strategy.rules ? { ...strategy, rules: withCheck(strategy.rules, path) } : strategy]
    }),
  )
}

type UpdateRule = KindRules<UnknownObject>['update']

function withCheck(rules: KindRules<UnknownObject>, path: string): KindRules<UnknownObject> {
  const checked =
    (rule: UpdateRule): UpdateRule =>
    (errors, object, old) => {
      rule(errors, object, old)
      check(errors, object, path)
    }
  return {
    ...rules,
    create(errors, object) {
      rules.create(errors, object)
      check(errors, object, path)
    },
    update: checked((errors, object, old) => rules.update(errors, object, old)),
    subresources: Object.fromEntries(Object.entries(rules.subresources ?? {}).map(([name, rule]) => [name, checked(rule)])),
  }
}

function check(errors: FieldErrors, object: UnknownObject, path: string): void {
  const spec = path.split('.').reduce<unknown>((at, key) => (isRecord(at) ? at[key] : undefined), object) as PodSpec | undefined
  if (!spec) return
  let hasHostProcess = false
  for (const [container, at] of everyContainer(path, spec)) {
    const { securityContext } = container
    const isAddOn = object.metadata.namespace === 'kube-system' && runsOnlyAddOn(container, spec)
    if (securityContext?.privileged && !isAddOn) errors.forbidden(`${at}.securityContext.privileged`, 'disallowed by cluster policy')
    if (securityContext?.windowsOptions?.hostProcess ?? spec.securityContext?.windowsOptions?.hostProcess) hasHostProcess = true
  }
  if (hasHostProcess) errors.forbidden(path, 'hostProcess containers are disallowed by cluster policy')
}
