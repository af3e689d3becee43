import type { Container, ContainerStatus } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { commandOutcome } from '../../kubelet/runtimes/sim/command-outcome.js'
import { demoImage } from '../../manifests/images.js'
import { replicasMissing } from '../checks.js'
import { livePods, lookUp } from '../lookup.js'
import { app, create } from '../objects.js'
import type { Drill } from '../drill.js'

const script = 'echo trial license has expired; exit 3'
const stillExits = 'a container still exits soon after it starts'
const soonMs = 600_000
/** The time for which a container must run after a restart before it counts as working. */
const provenMs = 30_000

/** Simulated workers make the same prediction, so their pods agree with the check. */
const exitsSoon = (container: Container): boolean => (commandOutcome(container).exit?.afterMs ?? soonMs) < soonMs

function hasJustRestarted({ restartCount, state }: ContainerStatus, nowMs: number): boolean {
  const startedAt = state?.running?.startedAt
  return restartCount > 0 && (startedAt === undefined || nowMs - Date.parse(startedAt) < provenMs)
}

export const sizeguide: Drill = {
  id: 'sizeguide',
  area: 'workloads',
  domain: 'troubleshooting',
  runsOn: 'any',
  level: 2,
  title: 'The size guide keeps restarting',
  complaint:
    'The size guide has been unavailable since midnight, and its restart count keeps growing. Its log shows nothing unusual, and we have not deployed anything since a performance study last month.',
  hints: [
    'Count the ready containers of each pod: kubectl get pods -n drill-sizeguide',
    'Read the log of the container that restarts: kubectl logs deployment/sizeguide -c profiler -n drill-sizeguide',
    'A pod is ready only when all of its containers are. Does the application need the second one?',
  ],
  solution: {
    fault:
      'The container profiler, left over from the study, exits with code 3 because its license has expired. That keeps the whole pod from becoming ready.',
    find: ['kubectl describe pods -n drill-sizeguide', 'kubectl logs deployment/sizeguide -c profiler -n drill-sizeguide'],
    mend: [
      `kubectl patch deployment sizeguide -n drill-sizeguide --type=json -p '[{"op":"remove","path":"/spec/template/spec/containers/1"}]'`,
    ],
  },
  inject: (context) =>
    create(
      context,
      app({
        name: 'sizeguide',
        pod: {
          containers: [
            { name: 'sizeguide', image: demoImage },
            { name: 'profiler', image: demoImage, command: ['sh', '-c', script] },
          ],
        },
      }),
    ),
  async faults(context) {
    const containers = (await lookUp(context, resources.deployments, 'sizeguide'))?.spec?.template.spec?.containers ?? []
    if (!containers.some(({ name }) => name === 'sizeguide')) return ['the size guide is no longer deployed']
    // A crashing container is ready for a moment after each restart, so availability alone would pass now and then.
    if (containers.some(exitsSoon)) return [stillExits]
    const missing = await replicasMissing(context, 'sizeguide', 2)
    if (missing.length > 0) return missing
    const statuses = (await livePods(context, 'sizeguide')).flatMap(({ status }) => status?.containerStatuses ?? [])
    return statuses.some((each) => hasJustRestarted(each, context.clock.now())) ? [stillExits] : []
  },
}
