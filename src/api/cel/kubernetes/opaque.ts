import { CelOpaque, type CelValue } from '../values.js'

/** An opaque value whose equality is decided by its `identity`. */
export abstract class Compared<T> extends CelOpaque {
  abstract readonly identity: T
  equals(other: CelValue): boolean {
    return other instanceof Compared && other.type === this.type && other.identity === this.identity
  }
}
