/**
 * Sets of fields that have been made before. Objects come in few shapes: every variable of a container has the same fields, and so has
 * every pod of a Deployment. A shape is found member by member, and its set is put together and in order only the first time.
 */
import { settled } from './field-order.js'
import { type FieldTree, leaf } from './field-tree.js'

/** What is remembered, roughly; beyond it all is forgotten. Names are the clients' choice, and may be megabytes. */
const rememberedBytesMax = 2 ** 20
const shapeBytes = 256
const memberBytes = 32
/** Longer maps and lists rarely repeat, and remembering their shapes costs more than building their sets. */
export const shapeLengthMax = 256

export class Shape {
  static #empty = new Shape()
  static #rememberedBytes = 0

  readonly #before: Shape | undefined
  /** An element, or the fields within the one before. */
  readonly #last: string | FieldTree | undefined
  readonly #length: number
  #next: Map<string | FieldTree, Shape> | undefined
  #fields: FieldTree | undefined

  private constructor(before?: Shape, last?: string | FieldTree) {
    this.#before = before
    this.#last = last
    this.#length = before ? before.#length + 1 : 0
  }

  /** Of a map or list that holds nothing. */
  static empty(): Shape {
    return Shape.#empty
  }

  /** With one more member or item. */
  and(element: string, within: FieldTree): Shape {
    const named = this.#next?.get(element) ?? this.#add(element)
    return within === leaf ? named : (named.#next?.get(within) ?? named.#add(within))
  }

  /** The map or list itself and all that it holds; an item that is there twice is a field without parts. Shared, and frozen. */
  fields(): FieldTree {
    return (this.#fields ??= this.#before ? settled(Shape.#collect(this)) : leaf)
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
    const fields = new Map([['.', leaf]])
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
