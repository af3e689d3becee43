/** Renders the sentence that states a root cause. It names fields but no values, so it cannot disclose a credential. */
import type { Suspect } from '../findings/change.js'
import { fieldText } from '../findings/difference-text.js'
import { type Difference, leavesOf, type Step, stepName } from '../findings/differences.js'
import type { Found } from '../findings/check.js'
import { bounded } from '../logs/facts.js'
import { headlineMax, proseLength, shortened } from '../logs/shorten.js'
import { reasonOf } from '../logs/reason.js'
import { subjectText } from '../objects/subject.js'
import { withoutCredentials } from '../objects/text.js'

/** Clauses leave this much room for the message of another program. */
const messageMin = 40
const separator = ': '
const fieldsMax = 2

type Parts = Pick<Found, 'cause' | 'message' | 'origin' | 'sharedWith' | 'culprit'>

export interface Headline {
  readonly sentence: string
  /** The clauses for which the sentence has no room, as sentences for the advice. */
  readonly remarks: readonly string[]
}

/** Returns the finding's sentence with the setting behind it, the workloads that share its error, and the change that caused it. */
export function headline({ cause, message: whole = '', origin, sharedWith = [], culprit }: Parts): Headline {
  const message = reasonOf(withoutCredentials(bounded(whole)))
  const [peer, ...more] = new Set(sharedWith.map(subjectText))
  const shared = peer && `${peer} ${more.length > 0 ? `and ${more.length} more have` : 'has'} the same error`
  const change = culprit && changeClause([cause, message, origin].join(' '), culprit)
  const remarks: string[] = []
  const room = headlineMax - proseLength(cause) - separator.length
  let clauses = ''
  for (const clause of [origin, shared, change].flatMap((each) => each || [])) {
    // Let the setting behind an error displace the error, which the evidence also has.
    const reserved = clause === origin ? -separator.length : Math.min(proseLength(message), messageMin)
    if (proseLength(`${clauses}; ${clause}`) + reserved <= room) clauses += `; ${clause}`
    else remarks.push(`Note that ${clause}.`)
  }
  const left = room - proseLength(clauses)
  const quote = left >= Math.min(proseLength(message), messageMin / 2) ? shortened(message, left) : ''
  const start = quote ? cause + separator + quote : cause
  return { sentence: clauses ? start.replace(/(?<=\w)\.$/, '') + clauses : start, remarks }
}

const shortField = (path: readonly Step[], { disclosure }: Suspect): string =>
  fieldText(path, disclosure).replace(/^spec\.(?:jobTemplate\.spec\.)?template\.(?:spec\.)?/, '')

function changeClause(cause: string, culprit: Suspect): string | undefined {
  const { subject, verb, differences } = culprit
  const object = subjectText(subject)
  const paths = differences.map((each) => (subject.group ? each.path : narrowed(each)))
  const words = new Set(cause.split(/[^\w./-]+/))
  const isStated = (step: Step = ''): boolean => words.has(stepName(step))
  const isObjectStated = cause.includes(object) && words.has(object.slice(subject.kind.length + 1))
  if (isObjectStated && paths.every((path) => isStated(path.findLast(isDistinctive)))) return undefined
  const fields = paths.map((path) => shortField(path, culprit))
  if (verb !== 'changed') return `this follows the ${verb === 'created' ? 'creation' : 'deletion'} of ${object}`
  const shown = fields.length > fieldsMax ? [fields[0], `${fields.length - 1} more fields`] : fields
  return `this follows a change to ${shown.length > 0 ? `${shown.join(' and ')} of ` : ''}${object}`
}

const isDistinctive = (step: Step): boolean => !/^(?:name|key|value|kind|type|\d+)$/.test(stepName(step))

/** Returns the path of a difference. The API server drops a list or map with its last entry, which is then the real difference. */
function narrowed(difference: Difference): readonly Step[] {
  const below = leavesOf(difference).map(({ path }) => path.slice(0, difference.path.length + 1))
  return (new Set(below.map((path) => JSON.stringify(path))).size === 1 && below[0]) || difference.path
}
