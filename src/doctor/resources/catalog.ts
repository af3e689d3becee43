/** Looks up the kinds and objects that a custom resource can point to, whether they are built in or custom. */
import { builtinResources } from '../../api/registry.js'
import { unlessFailed } from '../reads/out-of-reach.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { subjectText } from '../objects/subject.js'
import { entriesIn, type Entry } from '../objects/lookups.js'
import type { CustomObjects, Kind } from './custom-objects.js'

export class Catalog {
  /** The custom kinds that could be listed, and then the stable built-in ones. */
  readonly kinds: readonly Kind[]
  readonly #entries = new Map<Kind, Promise<ReadonlyMap<string, Entry> | undefined>>()

  constructor(
    readonly cluster: Snapshot,
    readonly custom: CustomObjects,
  ) {
    const builtin = builtinResources().filter(({ version, verbs }) => /^v\d+$/.test(version) && verbs.includes('watch'))
    this.kinds = [...custom.kinds, ...builtin]
  }

  /** Returns the objects of one of `kinds` by their `subjectText`, or undefined if the user cannot list them. */
  entriesOf(of: Kind): Promise<ReadonlyMap<string, Entry> | undefined> {
    const known = this.#entries.get(of) ?? this.#list(of)
    this.#entries.set(of, known)
    return known
  }

  async #list(of: Kind): Promise<ReadonlyMap<string, Entry> | undefined> {
    const objects = this.custom.complete.get(of) ?? (await unlessFailed(this.cluster.metadata(of)))
    return objects && new Map(entriesIn({ [of.kind]: objects }).map((each) => [subjectText(each.subject), each]))
  }
}
