/** Makes the random choices of the generator. The same seed gives the same choices. */
import { type Random, seededRandom } from '../../../../src/base/random.js'

export class Dice {
  readonly #random: Random

  constructor(seed: number) {
    this.#random = seededRandom(seed)
  }

  chance(probability: number): boolean {
    return this.#random.next() < probability
  }

  /** Returns an integer from 0 to `limit - 1`. */
  below(limit: number): number {
    return Math.floor(this.#random.next() * limit)
  }

  pick<T>(items: readonly T[]): T {
    if (items.length === 0) throw new RangeError('cannot pick from an empty list')
    return items[this.below(items.length)] as T
  }

  weighted<T>(items: readonly T[], weightOf: (item: T) => number): T {
    let rest = this.#random.next() * items.reduce((sum, item) => sum + weightOf(item), 0)
    return items.find((item) => (rest -= weightOf(item)) < 0) ?? this.pick(items)
  }
}
