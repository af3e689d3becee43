/**
 * Recognizes the objects that Flux, Argo CD or k3s would render from a chart or a directory. A release whose objects are in the input
 * leaves nothing out. The tools' labels show that, or the directory from which an object was read.
 */
import { posix, relative, sep } from 'node:path'
import { parseApiVersion, type UnknownObject } from '../../api/object.js'
import { isRecord } from '../../base/record.js'
import { podSpecOf } from '../seed/templates.js'
import type { Origin } from './duplicates.js'

/** A release is rendered if each of its parts is. A part is if any of its signs has been seen. */
export type ReleaseParts = readonly (readonly Sign[])[]

type Sign = { readonly mark: string } | { readonly directory: string }

interface Source {
  readonly chart?: unknown
  readonly path?: unknown
  readonly helm?: { readonly releaseName?: unknown }
}

/** Returns undefined unless the object asks a delivery tool for other objects. */
export function releasePartsOf({ apiVersion = '', kind, metadata, spec: given }: UnknownObject): ReleaseParts | undefined {
  const { namespace = 'default', name = '' } = metadata
  const spec = isRecord(given) ? given : {}
  const target = spec.targetNamespace
  switch (`${parseApiVersion(apiVersion).group} ${kind}`) {
    case 'helm.toolkit.fluxcd.io HelmRelease': {
      const release = spec.releaseName ?? (target ? `${target}-${name}` : name)
      return [[{ mark: `HelmRelease ${namespace}/${name}` }, ...helmSigns(release, target ?? namespace)]]
    }
    case 'kustomize.toolkit.fluxcd.io Kustomization':
      return [[{ mark: `Kustomization ${namespace}/${name}` }, ...directorySigns(spec.path)]]
    case 'helm.cattle.io HelmChart':
      return [helmSigns(name, target ?? namespace)]
    case 'argoproj.io Application':
      return applicationParts(name, spec)
    case 'argoproj.io ApplicationSet':
      // Only its generators know how many Applications it stands for.
      return [[]]
    default:
      return undefined
  }
}

function applicationParts(name: string, { source, sources, destination }: Record<string, unknown>): ReleaseParts {
  const namespace = isRecord(destination) ? destination.namespace : undefined
  const tracked = { mark: `Application ${name}` }
  // A source without a chart or a path only supplies values.
  const parts = ([sources ?? source].flat().filter(isRecord) as Source[])
    .filter(({ chart, path }) => chart ?? path)
    .map(({ helm, path }) => [tracked, ...helmSigns(helm?.releaseName ?? name, namespace), ...directorySigns(path)])
  return parts.length > 0 ? parts : [[tracked]]
}

/** Many charts leave the namespace to Helm, so their objects have none. */
function helmSigns(release: unknown, namespace: unknown): Sign[] {
  return [{ mark: `release ${namespace}/${release}` }, { mark: `release /${release}` }]
}

function directorySigns(path: unknown): Sign[] {
  const directory = typeof path === 'string' ? posix.join('/', path, '/') : '/'
  return directory === '/' ? [] : [{ directory }]
}

export class RenderedObjects {
  readonly #marks = new Set<string>()
  readonly #paths = new Set<string>()

  /** Takes the objects as they were saved, before they get a default namespace. */
  constructor(objects: readonly UnknownObject[], origins: WeakMap<object, Origin>) {
    if (!objects.some(releasePartsOf)) return
    for (const object of objects) {
      const { diskPath } = origins.get(object) ?? {}
      for (const mark of marksOf(object)) this.#marks.add(mark)
      if (diskPath) this.#paths.add(diskPath)
    }
  }

  isRendered(parts: ReleaseParts): boolean {
    const isIn = (directory: string, path: string): boolean => `/${relative('.', path).replaceAll(sep, '/')}`.includes(directory)
    const isSeen = (sign: Sign): boolean =>
      'mark' in sign ? this.#marks.has(sign.mark) : [...this.#paths].some((path) => isIn(sign.directory, path))
    return parts.every((signs) => signs.some(isSeen))
  }
}

function marksOf(object: UnknownObject): string[] {
  const { namespace, labels, annotations } = object.metadata
  const marked = (prefix: string, names: readonly unknown[]): string[] => names.filter(Boolean).map((name) => `${prefix}${name}`)
  const byFlux = (kind: string, domain: string): string[] =>
    marked(`${kind} ${labels?.[`${domain}/namespace`]}/`, [labels?.[`${domain}/name`]])
  const [tracker] = String(annotations?.['argocd.argoproj.io/tracking-id'] ?? '').split(':')
  const releases = [labels?.['app.kubernetes.io/instance'], labels?.release, annotations?.['meta.helm.sh/release-name']]
  return [
    ...byFlux('HelmRelease', 'helm.toolkit.fluxcd.io'),
    ...byFlux('Kustomization', 'kustomize.toolkit.fluxcd.io'),
    ...marked('Application ', [labels?.['argocd.argoproj.io/instance'], tracker]),
    // The objects that users write for a release, such as its Namespace or its values, often have its label too.
    ...marked(`release ${namespace ?? ''}/`, podSpecOf(object) || labels?.['helm.sh/chart'] ? releases : []),
  ]
}
