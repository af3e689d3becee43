/** Rewrites the sentences that have placeholders in the place of names. Commands keep them, for the user to fill in. */
import type { Cause, Diagnosis } from '../../verdict/diagnose.js'

const rewrites: readonly (readonly [RegExp, string])[] = [
  [/\b(?:Pod|pod) [\w-]+\/POD\b/g, 'the pod'],
  [/\bObject [\w-]+\/NAME\b/g, 'the object'],
  [/\b([A-Z]\w+) (?:[\w-]+\/)?NAME\b/g, 'the $1'],
  [/\bNAMESPACE\//g, ''],
  [/ in namespace NAMESPACE\b/g, ' in its namespace'],
  [/\binit container CONTAINER\b/g, 'an init container'],
  [/\bcontainer CONTAINER\b/g, 'a container'],
  [/\bthe container runtime reported no reason\b/g, 'the text does not show the reason'],
  [/\bimage IMAGE\b/g, 'the image'],
  [/\b[Nn]ode NODE\b/g, 'the node'],
]

const reworded = (text: string): string => rewrites.reduce((result, [pattern, words]) => result.replace(pattern, words), text)

function rewordedCause(cause: Cause): Cause {
  const advice = reworded(cause.advice)
  return {
    ...cause,
    cause: reworded(cause.cause),
    evidence: cause.evidence.map(reworded),
    leadsTo: cause.leadsTo.map(reworded),
    advice,
    remedy: cause.remedy.replace(cause.advice, () => advice),
  }
}

export function withoutPlaceholders(diagnosis: Diagnosis): Diagnosis {
  return { ...diagnosis, causes: diagnosis.causes.map(rewordedCause), observations: diagnosis.observations.map(rewordedCause) }
}
