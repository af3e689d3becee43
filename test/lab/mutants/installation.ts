/** Installs an application in a namespace of its own, and changes it with the tools that people use. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'yaml'
import type { UnknownObject } from '../../../src/api/object.js'
import { sameJson } from '../../../src/api/same-json.js'
import { ignoreNotFound, StatusError } from '../../../src/api/status.js'
import { resources } from '../../../src/client/resources.js'
import { isTarget, type Mutation, mutate, patchOf } from '../../../src/drills/random/mutation.js'
import { type Run, run } from '../../support/programs.js'
import { type Application, hasChart, movedTo } from './application.js'
import type { Lab } from './lab.js'

/** With "install", the application is broken from the start and has no history. */
export const deliveries = ['install', 'apply', 'helm', 'patch'] as const
export type Delivery = (typeof deliveries)[number]

/** Returns whether an application can get a delivery. Charts get `helm upgrade`, and plain manifests get `kubectl apply`. */
export const canDeliver = (delivery: Delivery, application: string): boolean => delivery !== (hasChart(application) ? 'apply' : 'helm')

const isRejection = (error: unknown): boolean => error instanceof StatusError && error.code !== 404

export class Installation {
  /** The healthy objects. */
  readonly objects: readonly UnknownObject[]
  readonly requests: Application['requests']

  constructor(
    readonly lab: Lab,
    readonly application: Application,
    readonly namespace: string,
  ) {
    this.objects = movedTo(namespace, application.objects)
    this.requests = application.requests
  }

  async createNamespace(): Promise<void> {
    await this.lab.client.resource(resources.namespaces).create({ metadata: { name: this.namespace } })
  }

  install(mutation?: Mutation): Promise<Run> {
    return this.#apply(mutation ? mutate(this.objects, mutation) : this.objects)
  }

  /** Returns whether the API server would accept the mutation, and store something else than it has. */
  async wouldChange(mutation: Mutation, delivery: Delivery): Promise<boolean> {
    if (mutation.type === 'delete') return true
    const [objects, namespace] = this.lab.locate(this.#target(mutation), this.namespace)
    const content = ({ metadata: { labels, annotations }, ...rest }: UnknownObject) => ({ ...rest, labels, annotations, status: null })
    try {
      const patch = { type: 'json', body: patchOf(mutation) } as const
      const changed = await objects.patch(namespace, mutation.name, patch, { dryRun: true, fieldValidation: 'Strict' })
      return !sameJson(content(changed), content(await objects.get(namespace, mutation.name)))
    } catch (error) {
      if (!isRejection(error)) throw error
      return delivery === 'install' && this.#wouldCreate(mutation)
    }
  }

  /** A new object can have a wrong value even in an immutable field. */
  async #wouldCreate(mutation: Mutation): Promise<boolean> {
    const [objects, namespace] = this.lab.locate(this.#target(mutation), this.namespace)
    try {
      for (const object of mutate([this.#target(mutation)], mutation)) {
        const metadata = { ...object.metadata, namespace, name: `${mutation.name}-copy` }
        await objects.create({ ...object, metadata }, { dryRun: true, fieldValidation: 'Strict' })
      }
      return true
    } catch (error) {
      if (!isRejection(error)) throw error
      return false
    }
  }

  change(mutation: Mutation, delivery: Delivery): Promise<Run> {
    const { resource, group } = this.lab.resourceOf(this.#target(mutation))
    const target = `${resource}.${group}/${mutation.name}`
    if (delivery === 'helm') return this.#apply(mutate(this.objects, mutation))
    // Unlike Helm, `kubectl apply` does not delete an object that is no longer in the manifests.
    if (mutation.type === 'delete') return this.#run('kubectl', 'delete', target, '--wait=false')
    if (delivery === 'apply') return this.#apply(mutate([this.#target(mutation)], mutation))
    return this.#run('kubectl', 'patch', target, '--type=json', '--patch', JSON.stringify(patchOf(mutation)))
  }

  async remove(): Promise<void> {
    for (const object of this.objects) {
      const [objects, namespace] = this.lab.locate(object, this.namespace)
      if (namespace === '') await ignoreNotFound(objects.delete('', object.metadata.name ?? ''))
    }
    await ignoreNotFound(this.lab.client.resource(resources.namespaces).delete('', this.namespace))
  }

  #target(mutation: Mutation): UnknownObject {
    const found = this.objects.find((object) => isTarget(mutation, object))
    if (!found) throw new Error(`${this.application.name} has no ${mutation.kind} ${mutation.name}`)
    return found
  }

  #apply(objects: readonly UnknownObject[]): Promise<Run> {
    const { name, chart } = this.application
    const file = join(this.lab.directory, `${this.namespace}.yaml`)
    writeFileSync(file, objects.map((object) => `---\n${stringify(object, { version: '1.1' })}`).join(''))
    // Validation would download the OpenAPI schemas each time, and `wouldChange` has already validated the mutation.
    if (!chart) return this.#run('kubectl', 'apply', '--validate=false', '--openapi-patch=false', '-f', file)
    // The post-renderer replaces the chart's output, so Helm records the objects as if the chart had rendered them.
    const flags = ['--post-renderer=cat', `--post-renderer-args=${file}`, '--disable-openapi-validation']
    return this.#run('helm', 'upgrade', '--install', name, chart, ...flags)
  }

  #run(program: string, ...args: string[]): Promise<Run> {
    return run(program, [...args, '--namespace', this.namespace], { env: this.lab.env, timeoutMs: 120_000 })
  }
}
