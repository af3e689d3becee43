import { QuorateError } from '../../base/errors.js'

/** Starts the message of an error with the Kubernetes kubelet's words for it, because users search for those. */
export function withPrefix<T>(prefix: string, run: () => T): T {
  try {
    return run()
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error
    throw new QuorateError(error.code, `${prefix}: ${error.message}`, { cause: error, remedy: error.remedy })
  }
}
