import type { LimitRange } from '../../../api/types/core-v1.js'
import type { Strategy } from '../strategy.js'

/** A LimitRange without a name gets a random one, because no other object refers to it. */
export const limitRangeStrategy: Strategy<LimitRange> = {
  resource: { group: '', resource: 'limitranges' },
  generation: 'none',
  allowCreateOnUpdate: true,
  prepareForCreate({ metadata }, { random }) {
    metadata.name ||= random.uuid()
  },
}
