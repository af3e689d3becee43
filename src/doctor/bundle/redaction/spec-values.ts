/** Collects the free-form values that people write into objects. Names, labels, statuses and events are not among them. */
import { lastAppliedAnnotation } from '../../../api/structured-merge/last-applied.js'
import { simulationPrefix } from '../../../api/well-known.js'
import { isCustomGroup } from '../../checks/resources/custom-objects.js'
import { type Fields, fieldsOf } from '../../checks/resources/fields.js'
import type { ReadObjects } from '../../cluster-view.js'
import { treatObject } from './objects.js'
import type { Treatment } from './treatment.js'

/** A treatment that changes nothing, and keeps each distinct value. */
export class SpecValues implements Treatment {
  /** Variables, arguments, annotations, ConfigMap entries and the strings of custom resources. */
  readonly settings = new Set<string>()
  /** URLs and the paths of requests. */
  readonly addresses = new Set<string>()
  /** The flags and files of Kubernetes' components. */
  readonly configurations = new Set<string>()

  constructor(lists: readonly ReadObjects[]) {
    for (const { items, group } of lists) {
      const isCustom = isCustomGroup(group)
      for (const item of items) this.#add(fieldsOf(item), isCustom)
    }
  }

  #add({ metadata, status: _, ...content }: Fields, isCustom: boolean): void {
    if (!isCustom && 'involvedObject' in content) return
    const { name, namespace, annotations } = fieldsOf(metadata)
    treatObject({ metadata: { name, namespace, annotations }, ...(isCustom ? {} : content) }, this)
    if (isCustom) this.#addStrings(content)
  }

  /** A custom resource can be nested too deeply for recursion. */
  #addStrings(content: Fields): void {
    const pending: unknown[] = [content]
    for (const value of pending) {
      if (typeof value === 'string') this.settings.add(value)
      else for (const [field, item] of Object.entries(value ?? {})) if (field !== 'kind' && field !== 'apiVersion') pending.push(item)
    }
  }

  name = (value: string): string => value
  selectorKey = (key: string): string => key
  label = (_: string, value: string): string => value
  startError = (message: string): string => message
  variable = (_: string, value: string): string => this.hidden(value)
  port(): void {}
  alias(): void {}

  hidden(value: string): string {
    this.settings.add(value)
    return value
  }

  /** The last applied manifest repeats the object, and the script of a simulated pod is its log and status. */
  annotation(key: string, value: string): string {
    return key === lastAppliedAnnotation || key.startsWith(simulationPrefix) ? value : this.hidden(value)
  }

  text(value: string): string {
    this.addresses.add(value)
    return value
  }

  configuration(value: string): string {
    this.configurations.add(value)
    return value
  }

  command(words: readonly string[]): readonly string[] {
    return words.map((word) => this.hidden(word))
  }
}
