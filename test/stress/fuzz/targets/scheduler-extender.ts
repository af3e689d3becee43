/** The responses of scheduler extenders: each is either decoded or rejected with an error that names the extender. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { bindResponse, filterResponse, preemptResponse, prioritizeResponse } from '../../../../src/scheduler/extenders/responses.js'
import type { Target } from '../target.js'

const name = fc.constantFrom('a', '__proto__', '')
const victims = fc.record({ Pods: fc.array(fc.record({ UID: name })), NumPDBViolations: fc.nat() })

export const target: Target = {
  run(bytes) {
    for (const decode of [filterResponse, prioritizeResponse, preemptResponse, bindResponse]) {
      try {
        decode(bytes.toString())
      } catch (error) {
        assert.match(String(error), /^Error: the response of the extender /)
      }
    }
  },
  valid: fc
    .oneof(
      fc.record({ Nodes: fc.record({ items: fc.array(fc.record({ metadata: fc.record({ name }) })) }), Error: name }),
      fc.record({ NodeNames: fc.array(name), FailedNodes: fc.dictionary(name, name) }),
      fc.array(fc.record({ Host: name, Score: fc.integer() })),
      fc.record({ NodeNameToMetaVictims: fc.dictionary(name, victims) }),
    )
    .map((value) => JSON.stringify(value)),
}
