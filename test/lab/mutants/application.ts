/** Reads an application from its folder in apps/. README.md describes the files. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse, parseAllDocuments } from 'yaml'
import type { UnknownObject } from '../../../src/api/object.js'
import { must } from '../../support/programs.js'
import type { ImageDefinition } from './images.js'

export interface Request {
  /** NAME:PORT, or https:NAME:PORT. */
  readonly service: string
  readonly path: string
  /** A regular expression for the response body. */
  readonly expect: string
}

export interface Application {
  readonly name: string
  readonly directory: string
  /** The directory of the Helm chart, if the application has one. */
  readonly chart: string | undefined
  readonly operators?: readonly string[]
  readonly images: Readonly<Record<string, ImageDefinition>>
  readonly requests: readonly Request[]
  /** The healthy objects, for the namespace `namespaceOf(0)`. */
  readonly objects: readonly UnknownObject[]
}

const appsDirectory = join(import.meta.dirname, 'apps')

export const applicationNames = (): string[] => readdirSync(appsDirectory).sort()

export const hasChart = (name: string): boolean => existsSync(join(appsDirectory, name, 'chart'))

/** The name gives nothing away. */
export const namespaceOf = (number: number): string => `team-${String(number).padStart(4, '0')}`

/** Returns a copy of the objects or of a mutation for another namespace. */
export function movedTo<T>(namespace: string, value: T): T {
  return JSON.parse(JSON.stringify(value).replaceAll(namespaceOf(0), namespace))
}

export async function readApplication(name: string, helm: string): Promise<Application> {
  const directory = join(appsDirectory, name)
  const read = (file: string): string => readFileSync(join(directory, file), 'utf8')
  const definition: Pick<Application, 'operators' | 'images' | 'requests'> = parse(read('app.yaml'))
  if (!definition.images || !definition.requests?.length) throw new Error(`${directory}/app.yaml must have "images" and "requests"`)
  const chart = hasChart(name) ? join(directory, 'chart') : undefined
  const text = chart
    ? await must(helm, ['template', name, chart, '--no-hooks', '--namespace', namespaceOf(0)])
    : read('manifests.yaml').replaceAll('$NS', namespaceOf(0))
  const objects = parseAllDocuments(text).flatMap((document) => {
    if (document.errors[0]) throw new Error(`cannot parse the manifests of ${name}: ${document.errors[0].message}`)
    return document.toJS() ?? []
  })
  return { ...definition, name, directory, chart, objects: objects.map(withoutStringData) }
}

/** A patch needs the paths of the stored Secret. */
function withoutStringData({ stringData, ...object }: UnknownObject): UnknownObject {
  if (!stringData) return object
  const encoded = Object.entries(stringData).map(([key, value]) => [key, Buffer.from(value).toString('base64')])
  return { ...object, data: { ...(object.data as object), ...Object.fromEntries(encoded) } }
}
