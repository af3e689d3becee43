/**
 * Caches field sets by shape. Objects come in few shapes. For example, all pods of a Deployment have the same fields. A shape is looked up
 * field by field, and its set is built and sorted only once.
 */
import { settled } from './field-order.js'
import { type FieldTree, leaf } from './field-tree.js'

/** The cache is cleared at about this size. It counts bytes, because a client's field names can be megabytes. */
const rememberedBytesMax = 2 ** 20
const shapeBytes = 256
const memberBytes = 32
/** Longer maps and lists rarely repeat, and remembering their shapes costs more than building their sets. */
export const shapeLengthMax = 256

export class Shape {
  static #empty = new Shape()
  static #rememberedBytes = 0

  readonly #before: Shape | undefined
  /** A path element, or the nested fields of the preceding element. */
  readonly #last: string | FieldTree | undefined
  readonly #length: number
  #next: Map<string | FieldTree, Shape> | undefined
  #fields: FieldTree | undefined
  #contents: FieldTree | undefined

  private constructor(before?: Shape, last?: string | FieldTree) {
    this.#before = before
    this.#last = last
    this.#length = before ? before.#length + 1 : 0
  }

  /** Returns the shape of an empty map or list. */
  static empty(): Shape {
    return Shape.#empty
  }

  /** Returns this shape with one more field or item. */
  and(element: string, within: FieldTree): Shape {
    const named = this.#next?.get(element) ?? this.#add(element)
    return within === leaf ? named : (named.#next?.get(within) ?? named.#add(within))
  }

  /** Returns the shared, frozen set of the container and its contents. A duplicate item becomes a leaf. */
  fields(): FieldTree {
    return (this.#fields ??= this.#before ? settled(Shape.#collect(this).set('.', leaf)) : leaf)
  }

  /** Returns the set without the container itself, or undefined if the container is empty. */
  contents(): FieldTree | undefined {
    return (this.#contents ??= this.#before && settled(Shape.#collect(this)))
  }

  #add(last: string | FieldTree): Shape {
    if (this.#length >= shapeLengthMax) return new Shape(this, last)
    Shape.#remember(shapeBytes + (typeof last === 'string' ? last.length : 0))
    const shape = new Shape(this, last)
    this.#next ??= new Map()
    this.#next.set(last, shape)
    return shape
  }

  static #collect(whole: Shape): Map<string, FieldTree> {
    const fields = new Map<string, FieldTree>()
    let within = leaf
    for (let shape: Shape | undefined = whole; shape && shape.#last !== undefined; shape = shape.#before) {
      const last = shape.#last
      if (typeof last === 'string') fields.set(last, fields.has(last) ? leaf : within)
      within = typeof last === 'string' ? leaf : last
      Shape.#remember(memberBytes)
    }
    return fields
  }

  static #remember(bytes: number): void {
    Shape.#rememberedBytes += bytes
    if (Shape.#rememberedBytes <= rememberedBytesMax) return
    Shape.#empty = new Shape()
    Shape.#rememberedBytes = 0
  }
}
