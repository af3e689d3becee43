// A Stryker plugin that leaves the wording of messages unmutated. Tests should hold decisions in place, and not sentences.

/** @typedef {import('@babel/core').NodePath} NodePath */

/** Matches a space next to a word, which no key, code, path or flag has. */
const prose = /[a-z]{2} | [a-z]{2}/i

/** @param {NodePath} path */
function isMessage({ node }) {
  if (node.type === 'StringLiteral') return prose.test(node.value)
  if (node.type === 'TemplateLiteral') return node.quasis.some(({ value }) => prose.test(value.raw))
  return false
}

/**
 * Returns whether the node is the message or the remedy of a QuorateError, or an argument of a logger. The error's code is a decision.
 * @param {NodePath} path
 */
function isMessageArgument({ parent, listKey, key }) {
  if (listKey !== 'arguments') return false
  const { name, object } = parent.callee
  if (name === 'QuorateError') return key > 0
  return /^log(ger)?$/.test(object?.name ?? object?.property?.name ?? object?.property?.id?.name ?? '')
}

const shouldIgnore = (path) => (isMessage(path) || isMessageArgument(path) ? 'The wording of a message' : undefined)

export const strykerPlugins = [{ kind: 'Ignore', name: 'messages', value: { shouldIgnore } }]
