/** Lists the guests and the steps of `make suite NAME=vm`. */
import { ordinaryUser } from './image.js'
import { writeNodeImageDisk } from './node-image.js'
import type { Scenario } from './scenario.js'
import { init, join, reset, serve } from './steps/cluster.js'
import { compactSteps, dockerSteps } from './steps/docker.js'
import { checkLimits } from './steps/limits.js'
import { localSteps, prepareWorkstation } from './steps/local.js'
import { cutPower, loseModule, reboot } from './steps/power.js'
import { prepareHosts } from './steps/prepare.js'
import { recordCgroups } from './steps/record.js'
import { checkEviction, checkMetrics } from './steps/usage.js'

const realNode = { flags: '--runtime cri --control-planes 1', serverNode: 'node-1', clientNode: 'node-1' }
const lab = { flags: '--runtime hosts --control-planes 1 --workers 1 --offline', serverNode: 'worker-1', clientNode: 'cp-1' }

export const scenarios: readonly Scenario[] = [
  {
    name: 'hosts',
    // Docker loads kernel modules and sets sysctls, so only a host without it shows that Quorate does.
    guests: [
      { name: 'cp-1', number: 11, memoryMiB: 3072, runsDocker: true, peer: 'worker-1' },
      { name: 'worker-1', number: 21, memoryMiB: 2048, runsDocker: false, peer: 'cp-1' },
    ],
    steps: [
      { name: 'prepare', run: prepareHosts },
      { name: 'init', after: 'prepare', run: init },
      { name: 'join', after: 'init', run: join },
      { name: 'service', after: 'join', run: serve },
      { name: 'record', after: 'service', run: recordCgroups },
      { name: 'limits', after: 'service', run: checkLimits },
      { name: 'metrics', after: 'service', run: checkMetrics },
      { name: 'eviction', after: 'service', run: checkEviction },
      { name: 'missing-module', after: 'service', run: loseModule },
      { name: 'reboot', after: 'service', run: reboot },
      { name: 'power-cut', after: 'service', run: cutPower },
      { name: 'reset', after: 'service', run: reset },
    ],
  },
  {
    name: 'local',
    guests: [{ name: 'laptop', number: 31, memoryMiB: 4096, runsDocker: true }],
    steps: [
      { name: 'workstation', run: prepareWorkstation },
      ...localSteps({ name: 'cri', user: 'root', ...realNode }),
      ...localSteps({ name: 'rootless', user: ordinaryUser, ...realNode }),
      ...localSteps({ name: 'lab', user: 'root', ...lab }),
    ],
  },
  {
    name: 'docker',
    guests: [{ name: 'engine', number: 41, memoryMiB: 4096, runsDocker: true, writeDataDisk: (disk) => writeNodeImageDisk(disk, 'full') }],
    steps: dockerSteps,
  },
  {
    name: 'compact',
    guests: [
      { name: 'engine', number: 42, memoryMiB: 4096, runsDocker: true, writeDataDisk: (disk) => writeNodeImageDisk(disk, 'compact') },
    ],
    steps: compactSteps,
  },
]
