import { RuntimeError } from '../../runtime.js'

/** Parses image references by the grammar of distribution/reference. */
export interface ImageName {
  /** The reference with its tag or digest. The tag defaults to "latest". */
  readonly full: string
  /** The registry host. Defaults to docker.io. */
  readonly registry: string
  /** The registry and repository path, which credentials are matched against. */
  readonly repository: string
}

const component = '[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*'
const host =
  '(?:(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9])(?:\\.(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9-]*[a-zA-Z0-9]))*|\\[[0-9a-fA-F:]+\\])(?::[0-9]+)?'
const reference = new RegExp(
  `^((?:${host}/)?${component}(?:/${component})*)(?::([\\w][\\w.-]{0,127}))?(?:@([A-Za-z][A-Za-z0-9]*:[0-9a-fA-F]{32,}))?$`,
)

/** Throws RuntimeError InvalidImageName. */
export function parseImageName(image: string): ImageName {
  const { registry, path } = split(image)
  const [remote = ''] = path.split(':')
  const match = reference.exec(image)
  const problem = identifier.test(image)
    ? `invalid repository name (${image}), cannot specify 64-byte hexadecimal strings`
    : remote !== remote.toLowerCase()
      ? `invalid reference format: repository name (${remote}) must be lowercase`
      : match
        ? undefined
        : 'invalid reference format'
  if (!match || problem)
    throw new RuntimeError(
      'InvalidImageName',
      `Failed to apply default image tag "${image}": couldn't parse image name "${image}": ${problem}`,
    )
  const [, name = '', tag, digest] = match
  const own = split(name)
  return {
    full: tag === undefined && digest === undefined ? `${image}:latest` : image,
    registry,
    repository: `${own.registry}/${own.path}`,
  }
}

/** Returns the error for an invalid image name, or undefined if it is valid. */
export function imageNameError(image: string): RuntimeError | undefined {
  try {
    parseImageName(image)
  } catch (error) {
    if (error instanceof RuntimeError) return error
    throw error
  }
}

/** Returns the normalized name that runtimes list, with the default registry and tag. */
export function listedName(image: string): string {
  const { registry, path } = split(image)
  return `${registry}/${path}${/[:@]/.test(path) ? '' : ':latest'}`
}

const identifier = /^[a-f0-9]{64}$/

/** The first path component is a registry only if it looks like a host name. */
function split(name: string): { registry: string; path: string } {
  const slash = name.indexOf('/')
  const first = name.slice(0, Math.max(slash, 0))
  const isHost = first !== '' && (/[.:]/.test(first) || first === 'localhost' || first !== first.toLowerCase())
  if (isHost) return { registry: first, path: name.slice(slash + 1) }
  return { registry: 'docker.io', path: slash < 0 ? `library/${name}` : name }
}
