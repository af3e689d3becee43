import { QuorateError } from '../../base/errors.js'

export interface Place {
  readonly file: string
  readonly line: number
}

/** An error in a Corefile, with its file and line. */
export class CorefileError extends QuorateError {
  constructor({ file, line }: Place, message: string) {
    super('BadCorefile', `${file}:${line} - Error during parsing: ${message}`)
  }

  /** Prefixes an error with the name of the plugin that reported it. */
  static inPlugin(plugin: string, error: CorefileError): QuorateError {
    return new QuorateError('BadCorefile', `plugin/${plugin}: ${error.message}`, { cause: error })
  }
}
