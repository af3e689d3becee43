/** The table of tasks. Each row imports its code only when it runs, because `init` and `join` need only the units. */
import type { Task } from './task.js'

export const tasks: readonly Task[] = [
  {
    name: 'certificates',
    description: "Renew this node's Kubernetes certificates before they expire",
    // The first run follows the boot, which would otherwise wait for it. A clock that jumps can make certificates invalid.
    timer: ['OnActiveSec=5s', 'OnUnitInactiveSec=15min', 'OnClockChange=true', 'AccuracySec=1s'],
    service: ['TimeoutStartSec=30min'],
    run: async (context) => (await import('../certs/automatic/task.js')).runRenewalTask(context),
  },
]
