/** Reads a configuration file that has one document and a known shape. */
import { QuorateError } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { isRecord } from '../../../base/record.js'
import { isStringInShape, type Shape, shaped } from '../config-shape.js'
import { parseYamlFile } from './yaml-file.js'
import { warning } from '../../../base/warning.js'

export interface ShapedFileOptions {
  readonly shape: Shape
  /** Receives warnings about unknown fields and duplicate keys. */
  readonly logger: Logger
  /** Receives the paths of the unknown fields, in place of the logger. */
  readonly onUnknown?: (paths: string[]) => void
}

/** Returns the known fields of the file. Throws as `parseYamlFile` does, or QuorateError BadConfig for values of the wrong type. */
export function parseShapedFile(text: string, source: string, { shape, logger, onUnknown }: ShapedFileOptions): Record<string, unknown> {
  const document = parseYamlFile(text, source, {
    onDuplicateKey: (problem) => logger.warn(warning('Using the last value of a duplicate key', { sameAs: 'Kubernetes' }), { problem }),
    isString: ({ path }) => isStringInShape(shape, path),
  })
  if (!isRecord(document)) throw new QuorateError('BadConfig', `${source}: the file does not contain an object`)
  const { value, errors, unknown } = shaped(shape, document)
  if (errors.length > 0)
    throw new QuorateError('BadConfig', `${source}: ${errors.map(({ path, detail }) => `${path}: ${detail}`).join('; ')}`)
  const paths = unknown.map(({ path }) => path)
  if (onUnknown) onUnknown(paths)
  else if (paths.length > 0)
    logger.warn(warning(`Ignoring unknown fields in ${source}`, { sameAs: 'Kubernetes' }), { fields: paths.join(',') })
  return value as Record<string, unknown>
}
