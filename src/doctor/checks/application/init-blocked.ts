import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Check, Finding, Mention } from '../../findings/check.js'
import { logCommand } from '../../objects/kubectl.js'
import { shownLines } from '../../logs/log-lines.js'
import type { Digest } from '../../logs/digest.js'
import { parsedLine } from '../../logs/facts.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { grouped, type PodContainer, podsText } from '../../objects/workloads.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { containerText, isInit, isLikeSidecar } from './containers.js'
import { servicesBlamed, unknownService } from './failed-calls.js'

/** Migrations and downloads can take several minutes. */
const reportAfterMs = 5 * 60_000
/** A Service that is installed together with the pod exists after this time. */
const unknownMs = 60_000

interface Blocked extends PodContainer {
  readonly name: string
  readonly log: Digest
  /** The missing Service that the container waits for. */
  readonly service: Conclusion | undefined
}

/** Finds init containers that do not finish, usually because they wait for a dependency. */
export const initBlocked: Check = {
  id: 'init-blocked',
  area: 'application',
  title: 'init containers that block their pod from starting',
  explanation: {
    reads: 'Pods, Services and the logs of running init containers.',
    manually: 'Find the init container that is still running, and read its log to see which dependency it waits for.',
    commands: ['kubectl logs POD -n NAMESPACE -c CONTAINER'],
  },
  async run(cluster) {
    const running = cluster.containers.filter((instance) => isInit(instance) && runsMs(instance, cluster.nowMs) > unknownMs)
    const inspected = running.map(async (each): Promise<Blocked> => {
      const log = await cluster.logOf(each.pod, each.container.name)
      return {
        ...each,
        log,
        name: containerText(each, cluster.workloadOf(each.pod)),
        service: await unknownService(cluster, each.pod, log.parsedLines()),
      }
    })
    const blocked = (await Promise.all(inspected)).filter((each) => each.service || runsMs(each, cluster.nowMs) > reportAfterMs)
    return grouped(blocked, ({ name }) => name).map((group) => findingOf(cluster, group))
  },
}

function runsMs({ status }: PodContainer, nowMs: number): number {
  const startedAt = status?.state?.running?.startedAt
  return startedAt ? nowMs - Date.parse(startedAt) : 0
}

function findingOf(cluster: Snapshot, group: readonly [Blocked, ...Blocked[]]): Finding {
  const [first, ...others] = group
  const { pod, container, log, name, service } = first
  const command = [...(container.command ?? []), ...(container.args ?? [])].join(' ')
  const remedy = isLikeSidecar(container)
    ? 'If the container is a sidecar, give it restartPolicy: Always. Otherwise, check the log to see what it is waiting for.'
    : 'Check the log to see what it is waiting for.'
  const ran = humanDuration(runsMs(first, cluster.nowMs))
  return {
    cause: service ? `${name} is waiting for ${service.why}` : `${name} has been running for ${ran} and blocks the pod's other containers`,
    mentions: service?.mentions?.flatMap((mention): Mention[] => [mention, { ...mention, role: 'value' }]),
    about: group.map((each) => subjectOf('Pod', each.pod)),
    because: servicesBlamed(cluster, pod, [...log.parsedLines(), parsedLine(command)]),
    evidence: [
      `${podsText([pod, ...others.map((each) => each.pod)])}: waiting ${ran} for init container ${container.name}${command ? `, which runs: ${clipped(command)}` : ''}`,
      ...shownLines(log.lines),
    ],
    remedy: service?.remedy ?? remedy,
    ...(service ? { commands: service.commands } : { commands: [logCommand(pod, container)], confidence: 'likely', symptom: 'status' }),
  }
}
