/** Shuffles the addresses in each answer, to spread the load of clients that use the first one. */
import { mapAnswer } from '../../answer.js'
import { argsOf, corefileError, type Link, onlyOne, type Plugin, unknownProperty } from '../../plugin.js'

export const loadbalance: Plugin = {
  name: 'loadbalance',
  setup(directives): Link {
    const directive = onlyOne(directives)
    const [policy = 'round_robin'] = argsOf(directive, 0, 2)
    if (policy !== 'round_robin') throw corefileError(directive, `the policy '${policy}' is not implemented; only round_robin is supported`)
    for (const property of directive.block ?? []) throw unknownProperty(property)
    return {
      handler: (next) => (query) =>
        mapAnswer(next(query), (answer) => (answer.body.answers.length > 1 ? { ...answer, shuffle: true } : answer)),
    }
  },
}
