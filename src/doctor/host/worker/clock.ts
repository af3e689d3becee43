/** Compares the clock of each host with the other clocks that the doctor can see. The majority counts as correct. */
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Check } from '../../findings/check.js'
import { machineSubject } from '../../objects/subject.js'
import { certificatesSubject } from '../components.js'
import type { Hosts } from '../host.js'
import { ifReadable, isVisible, perHost, type VisibleHost } from '../per-host.js'
import { request } from '../sockets.js'
import { kubeletServer, versionUrl } from './kubeconfig.js'
import { kubeletSetup } from './kubelet-setup.js'

/** Kubernetes backdates new certificates by five minutes. The doctor's own run takes much less. */
const toleranceMs = 5 * 60_000

export const clock: Check<Hosts> = {
  id: 'host-clock',
  area: 'node',
  title: 'hosts whose clock is more than five minutes off',
  explanation: {
    reads: 'The clock of each host.',
    manually: 'On the host, compare the time with a clock that you trust.',
    commands: ['date -u', 'timedatectl'],
  },
  run: perHost(async (host, { hosts, nowMs }) => {
    const timeMs = await timeOn(host)
    if (timeMs === undefined) return []
    const others = hosts.filter(isVisible).filter(({ node }) => node !== host.node)
    // A single host can be the machine that runs the doctor, so the API server has the deciding vote.
    const read = others.length > 0 ? others.map(timeOn) : [serverTime(host), serverTime(host)]
    const references = [nowMs, ...(await Promise.all(read.map(ifReadable)))].filter((each) => each !== undefined)
    const differing = references.filter((each) => Math.abs(each - timeMs) > toleranceMs)
    if (differing.length <= references.length / 2) return []
    const skewMs = timeMs - (differing.at(-1) ?? nowMs)
    return [
      {
        cause: `the clock of ${host.node} is ${humanDuration(Math.abs(skewMs))} ${skewMs > 0 ? 'ahead' : 'behind'}, so valid certificates and tokens can be rejected`,
        about: [machineSubject(host.node), certificatesSubject(host)],
        evidence: [
          `its time is ${new Date(timeMs).toISOString()}, but ${others.length > 0 ? 'other hosts have' : 'the reference is'} ${new Date(timeMs - skewMs).toISOString()}`,
        ],
        remedy: 'Turn on time synchronization.',
        commands: [host.view.command('timedatectl set-ntp true')],
        ...(references.length === 1 ? { confidence: 'likely', symptom: 'setting' } : {}),
      },
    ]
  }),
}

async function timeOn({ view }: VisibleHost): Promise<number | undefined> {
  return (view.canRun && Number((await view.run(['date', '+%s'])).stdout) * 1000) || undefined
}

async function serverTime({ view }: VisibleHost): Promise<number | undefined> {
  const setup = await kubeletSetup(view)
  const server = setup && (await kubeletServer(view, setup))
  return server ? (await request(view, versionUrl(server))).dateMs : undefined
}
