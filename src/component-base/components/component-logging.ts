/** Creates a component's logger from its command line, before the component has parsed its flags. */
import { flagsIn } from '../../base/flags-in.js'
import type { LogSettings } from '../../base/logger.js'
import { type KlogOptions, klogLogger } from '../../base/node/klog-logger.js'
import type { HostedDeps } from '../../client/hosted.js'

export type ComponentLogging = Required<Pick<HostedDeps, 'logger' | 'configureLogging'>>

/** Returns the logger, and the function with which the component applies the settings of its configuration file. */
export function componentLogging(output: Omit<KlogOptions, keyof LogSettings>, argv: readonly string[]): ComponentLogging {
  const fromFlags = logSettingsIn(argv)
  const options = { ...output, ...fromFlags }
  return { logger: klogLogger(options), configureLogging: (settings) => void Object.assign(options, settings, fromFlags) }
}

/** Returns the values of --v and --logging-format that a command line has. */
export function logSettingsIn(argv: readonly string[]): LogSettings {
  const flags = flagsIn(argv)
  const [verbosity, format] = [flags.get('v'), flags.get('logging-format')]
  return { ...(verbosity === undefined ? {} : { verbosity: Number(verbosity) }), ...(format === undefined ? {} : { format }) }
}
