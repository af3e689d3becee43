/** Runs the drills on disk, memory and PID pressure through the CLI, as a user does. */
import { expect, it } from 'vitest'
import { drillNamed } from '../../../src/drills/session.js'
import { eventually } from './eventually.js'
import { describeLab, untilHealthy } from './matrix.js'
import { stepsOn } from './steps.js'

/** Prints everything that a drill changes on the worker, and the images, which disk pressure must not delete. */
const hostState = `cat /var/lib/kubelet/config.yaml /proc/sys/kernel/pid_max; df --output=fstype /var/lib/kubelet /proc/loadavg
ls /usr/local/sbin /etc/default /etc/systemd/system /etc/systemd/system/multi-user.target.wants; crictl images -q | sort`

describeLab('node pressure', ['--control-planes=1', '--workers=1'], (lab) => {
  const { ssh, start, failsWith, passes } = stepsOn(lab)
  const onWorker = (script: string) => ssh('worker-1', script)
  const kubectl = (line: string) => lab().kubectl('-n', 'drill-thumbnails', ...line.split(' '))

  async function during(id: string, work: () => Promise<unknown>): Promise<void> {
    const before = await onWorker(hostState)
    await start(id)
    await work()
    expect(await onWorker(hostState)).toBe(before)
    await untilHealthy(lab())
  }

  const drills = [
    {
      id: 'archive',
      condition: 'DiskPressure',
      async nearMisses() {
        await onWorker('systemctl stop order-archive; rm /var/lib/kubelet/order-archive/*')
        await failsWith('after a reboot')
      },
      async otherRepair() {
        await lab().quorate('kill', 'worker-1')
        await lab().quorate('start', 'worker-1')
        await failsWith('still short')
        await onWorker('echo DAYS=2 > /etc/default/order-archive')
      },
    },
    {
      id: 'thumbnails',
      condition: 'MemoryPressure',
      async nearMisses() {
        await kubectl('scale deployment thumbnails --replicas=0')
        await failsWith('thumbnails has 0 of 1')
        await kubectl('scale deployment thumbnails --replicas=1')
      },
      otherRepair: () => kubectl('patch deployment thumbnails -p {"spec":{"template":{"spec":{"nodeName":"cp-1","nodeSelector":null}}}}'),
    },
    {
      id: 'crawler',
      condition: 'PIDPressure',
      async nearMisses() {
        await onWorker('systemctl stop price-crawler')
        await failsWith('must run the price crawler')
        await onWorker('sed -i.old /pid.available/d /var/lib/kubelet/config.yaml; systemctl restart kubelet')
        await failsWith("kubelet's settings")
        await onWorker('cd /var/lib/kubelet; mv config.yaml.old config.yaml; systemctl restart kubelet')
      },
      otherRepair: () => onWorker('systemctl set-property price-crawler TasksMax=30; systemctl restart price-crawler'),
    },
  ]

  it.each(drills)('$id: the doctor names $condition, near misses fail and the solution passes', ({ id, condition, nearMisses }) =>
    during(id, async () => {
      const effects = ['and evicted', 'cannot be scheduled: worker-1 is under'].map((text) => expect.stringContaining(text))
      const commands = await eventually(async () => {
        const failures = (await lab().diagnosis()).causes.filter(({ isRisk }) => !isRisk)
        expect(failures, JSON.stringify(failures)).toMatchObject([
          { cause: expect.stringContaining(condition), leadsTo: expect.arrayContaining(effects) },
        ])
        return failures[0]!.commands
      })
      await failsWith('still short')
      const { find, mend } = drillNamed(id).solution
      for (const line of [...commands, ...find]) await lab().paste(line)
      await nearMisses()
      for (const line of mend) await lab().paste(line)
      await passes()
    }),
  )

  it.each(drills)('$id: another repair passes', ({ id, otherRepair }) =>
    during(id, async () => {
      await otherRepair()
      await passes()
    }),
  )

  it.each(drills)('$id: giving up restores the node', ({ id }) => during(id, () => lab().quorate('drill', 'end')))
})
