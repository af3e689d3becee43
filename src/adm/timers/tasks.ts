/** The table of tasks. Each row imports its code only when it runs, because `init` and `join` need only the units. */
import { backupIntervalHours, backupTaskName } from '../backups/status.js'
import type { Task } from './task.js'

export const tasks: readonly Task[] = [
  {
    name: backupTaskName,
    description: 'Back up etcd, the PKI and the configuration',
    cron: `0 */${backupIntervalHours} * * *`,
    // These times do not depend on the wall clock. On a host that booted earlier, the first backup follows the installation.
    timer: ['OnBootSec=10min', `OnUnitInactiveSec=${backupIntervalHours}h`],
    service: [
      // The kubelet's environment can name the etcd binary.
      'EnvironmentFile=-/etc/default/kubelet',
      'Restart=on-failure',
      'RestartSec=15min',
      'TimeoutStartSec=3h',
      'TimeoutStopSec=5s',
      'Nice=10',
      'IOSchedulingPriority=7',
    ],
    run: async (context) => (await import('../backups/backup.js')).runBackup(context),
  },
  {
    name: 'certificates',
    description: "Renew this node's Kubernetes certificates before they expire",
    // The first run follows the boot, which would otherwise wait for it. A clock that jumps can make certificates invalid.
    timer: ['OnActiveSec=5s', 'OnUnitInactiveSec=15min', 'OnClockChange=true', 'AccuracySec=1s'],
    service: ['TimeoutStartSec=30min'],
    run: async (context) => (await import('../certs/automatic/task.js')).runRenewalTask(context),
  },
]
