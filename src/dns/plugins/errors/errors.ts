/** Logs query errors, such as "[ERROR] plugin/errors: 2 example.org. A: …". */
import { mapAnswer } from '../../answer.js'
import { argsOf, type Link, notImplemented, onlyOne, type Plugin, unknownProperty } from '../../plugin.js'
import { rcodes, typeName } from '../../wire/constants.js'

export const errors: Plugin = {
  name: 'errors',
  setup(directives, { log }): Link {
    const directive = onlyOne(directives)
    // The only argument is the optional "stdout".
    argsOf(directive, 0, 1)
    for (const property of directive.block ?? []) {
      // Internal errors are always logged with their stack.
      if (property.name === 'stacktrace') continue
      if (property.name === 'consolidate') throw notImplemented(property)
      throw unknownProperty(property)
    }
    const lines = log.of('errors')
    return {
      handler: (next) => (query) =>
        mapAnswer(next(query), (answer) => {
          if (answer.error !== undefined)
            lines.error(`${answer.rcode || rcodes.SERVFAIL} ${query.name} ${typeName(query.type)}: ${answer.error}`)
          return answer
        }),
    }
  },
}
