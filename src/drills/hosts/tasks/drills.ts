import type { Drill } from '../../drill.js'
import { doorbell } from './doorbell.js'
import { homecoming } from './homecoming.js'
import { opening } from './opening.js'
import { patchday } from './patchday.js'
import { pricelists } from './pricelists.js'
import { yearend } from './yearend.js'

/** The tasks in which the user builds, restores or upgrades a part of a lab's cluster. */
export const hostTasks: readonly Drill[] = [opening, homecoming, doorbell, yearend, pricelists, patchday]
