import type { Check } from '../check.js'
import { certificates } from './certificates.js'
import { components, machines, sharedParts } from './components.js'
import { disk } from './disk.js'
import type { Hosts } from './host.js'
import { storeAlarms } from './store-alarms.js'

/** Checks of machines that are at hand. */
export const hostChecks: readonly Check<Hosts>[] = [machines, sharedParts, storeAlarms, components, certificates, disk]
