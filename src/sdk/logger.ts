import type { Logger as ComponentLogger } from '../base/logger.js'

/** A Logger receives the components' structured logs: each entry has a constant message and optional fields. */
export type Logger = ComponentLogger<string>
