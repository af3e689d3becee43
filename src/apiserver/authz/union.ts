import { aggregateText } from '../../base/errors.js'
import type { Attributes, Authorizer, Decision } from './authorizer.js'

const noOpinion: Decision = { outcome: 'no opinion', reason: '' }

/** Returns an authorizer that uses the first allow or deny decision. If there is none, it joins all reasons and errors. */
export function unionAuthorizers(authorizers: readonly Authorizer[]): Authorizer {
  const authorizeFrom = (first: number, asked: Attributes, before: Decision): Decision | Promise<Decision> => {
    let combined = before
    for (let at = first; at < authorizers.length; at++) {
      const decision = authorizers[at]?.authorize(asked) ?? noOpinion
      if (decision instanceof Promise)
        return decision.then((settled) =>
          settled.outcome === 'no opinion' ? authorizeFrom(at + 1, asked, joined(combined, settled)) : settled,
        )
      if (decision.outcome !== 'no opinion') return decision
      combined = joined(combined, decision)
    }
    return combined
  }
  return {
    name: 'union',
    authorize: (asked) => authorizeFrom(0, asked, noOpinion),
    rulesFor(user, namespace) {
      const sets = authorizers.flatMap((authorizer) => authorizer.rulesFor?.(user, namespace) ?? [])
      const errors = sets.flatMap(({ evaluationError }) => evaluationError ?? [])
      return {
        resourceRules: sets.flatMap((set) => set.resourceRules),
        nonResourceRules: sets.flatMap((set) => set.nonResourceRules),
        incomplete: sets.some((set) => set.incomplete),
        ...(errors.length > 0 ? { evaluationError: aggregateText(errors) } : {}),
      }
    },
  }
}

function joined(before: Decision, { reason, error }: Decision): Decision {
  if (reason === '' && error === undefined) return before
  const errors = [before.error, error].filter((one) => one !== undefined).join('; ')
  return {
    outcome: 'no opinion',
    reason: [before.reason, reason].filter((one) => one !== '').join('\n'),
    ...(errors === '' ? {} : { error: errors }),
  }
}

const everything = {
  resourceRules: [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'] }],
  nonResourceRules: [{ verbs: ['*'], nonResourceURLs: ['*'] }],
}

export const alwaysAllow: Authorizer = {
  name: 'AlwaysAllow',
  authorize: () => ({ outcome: 'allow', reason: '' }),
  rulesFor: () => ({ ...everything, incomplete: false }),
}

export const alwaysDeny: Authorizer = {
  name: 'AlwaysDeny',
  authorize: () => ({ outcome: 'no opinion', reason: 'Everything is forbidden.' }),
  rulesFor: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false }),
}

/** Allows every request from system:masters, so that an administrator can recover from broken RBAC. */
export const privilegedGroup: Authorizer = {
  name: 'system:masters',
  authorize: ({ user }) => (user.groups.includes('system:masters') ? { outcome: 'allow', reason: '' } : noOpinion),
}

/** Wraps an authorizer to call `decided` for each allow or deny decision. */
export function observed(authorizer: Authorizer, decided: (decision: Decision) => void): Authorizer {
  const report = (decision: Decision): Decision => {
    if (decision.outcome !== 'no opinion') decided(decision)
    return decision
  }
  return {
    ...authorizer,
    authorize(asked) {
      const decision = authorizer.authorize(asked)
      return decision instanceof Promise ? decision.then(report) : report(decision)
    },
  }
}
