import type { PolicyRule } from '../../../api/types/rbac-v1.js'

/** One permission: a rule with a single verb and a single resource (and name) or path. */
type Atom =
  | { readonly verb: string; readonly group: string; readonly resource: string; readonly name: string | undefined }
  | { readonly verb: string; readonly path: string }

/** Returns the permissions in `wanted` that `owned` does not grant. */
export function uncovered(owned: readonly PolicyRule[], wanted: readonly PolicyRule[]): PolicyRule[] {
  return [...missingPermissions(owned, wanted, () => undefined)]
}

/**
 * Yields the same permissions one at a time. A rule stands for the product of its lists, which can be billions of permissions, so
 * `charge` is called with the number of values about to be compared and may throw to end the search.
 */
export function* missingPermissions(
  owned: readonly PolicyRule[],
  wanted: readonly PolicyRule[],
  charge: (comparisons: number) => void,
): Generator<PolicyRule> {
  const narrow = (rules: readonly PolicyRule[], field: keyof PolicyRule, gives: (values: readonly string[]) => boolean) => {
    charge(rules.reduce((sum, rule) => sum + 1 + (rule[field]?.length ?? 0), 1))
    return rules.filter((rule) => gives(rule[field] ?? []))
  }
  // The rule has not been validated yet, so it may lack verbs.
  for (const { verbs, apiGroups = [], resources = [], resourceNames, nonResourceURLs = [] } of wanted)
    for (const verb of (verbs as string[] | undefined) ?? []) {
      const ofVerb = narrow(owned, 'verbs', (values) => has(values, verb))
      for (const group of apiGroups) {
        const ofGroup = narrow(ofVerb, 'apiGroups', (values) => has(values, group))
        for (const resource of resources) {
          const ofResource = narrow(ofGroup, 'resources', (values) => resourceCovered(values, resource))
          if (ofResource.some((rule) => !rule.resourceNames?.length)) continue
          if (!resourceNames?.length) yield ruleOf({ verb, group, resource, name: undefined })
          for (const name of resourceNames ?? [])
            if (narrow(ofResource, 'resourceNames', (values) => values.includes(name)).length === 0)
              yield ruleOf({ verb, group, resource, name })
        }
      }
      for (const path of nonResourceURLs)
        if (narrow(ofVerb, 'nonResourceURLs', (values) => values.some((value) => pathCovers(value, path))).length === 0)
          yield ruleOf({ verb, path })
    }
}

function has(values: readonly string[], value: string): boolean {
  return values.includes('*') || values.includes(value)
}

/** "*" covers everything, "*" + "/scale" every resource's scale; a resource does not cover its subresources. */
function resourceCovered(resources: readonly string[], resource: string): boolean {
  if (has(resources, resource)) return true
  const slash = resource.indexOf('/')
  return slash >= 0 && resources.includes(`*${resource.slice(slash)}`)
}

function pathCovers(path: string, wanted: string): boolean {
  return path === wanted || (path.endsWith('*') && wanted.startsWith(path.slice(0, -1)))
}

function ruleOf(atom: Atom): PolicyRule {
  if ('path' in atom) return { verbs: [atom.verb], nonResourceURLs: [atom.path] }
  return {
    verbs: [atom.verb],
    apiGroups: [atom.group],
    resources: [atom.resource],
    ...(atom.name === undefined ? {} : { resourceNames: [atom.name] }),
  }
}

/** Formats rules for an error message, with one line per resource and one per non-resource permission. */
export function describeRules(rules: readonly PolicyRule[]): string {
  const byTarget = new Map<string, { rule: PolicyRule; verbs: string[] }>()
  for (const rule of rules) {
    const key = JSON.stringify(rule.nonResourceURLs ? rule : { ...rule, verbs: [] })
    const known = byTarget.get(key) ?? { rule, verbs: [] }
    known.verbs.push(...rule.verbs)
    byTarget.set(key, known)
  }
  return [...byTarget.values()]
    .map(({ rule, verbs }) => {
      const part = (name: string, values: readonly string[] | undefined) =>
        values?.length ? [`${name}:[${values.map((value) => JSON.stringify(value)).join(' ')}]`] : []
      const parts = [
        ...part('APIGroups', rule.apiGroups),
        ...part('Resources', rule.resources),
        ...part('ResourceNames', rule.resourceNames),
        ...part('NonResourceURLs', rule.nonResourceURLs),
        ...part('Verbs', verbs),
      ]
      return `{${parts.join(', ')}}`
    })
    .sort()
    .join('\n')
}
