/** Validates the stop signal of a container, whose supported values depend on the pod's operating system (KEP-4960). */
import { lazily } from '../../../base/lazily.js'
import { typeSchema } from '../../schema/schema.js'
import type { PodOS } from '../../types/core-v1.js'
import type { FieldErrors } from '../field-errors.js'

const windowsSignals = new Set(['SIGKILL', 'SIGTERM'])
/** Linux supports every signal that the API knows. */
const linuxSignals = lazily(() => new Set(typeSchema('io.k8s.api.core.v1.Lifecycle').byName.get('stopSignal')?.enum))

export function validateStopSignal(errors: FieldErrors, path: string, signal: string, os: PodOS | undefined): void {
  if (!os) errors.forbidden(path, 'may not be set for containers with empty `spec.os.name`')
  else if (os.name === 'windows') errors.optionalWord(path, signal, windowsSignals)
  else if (os.name === 'linux') errors.optionalWord(path, signal, linuxSignals())
}
