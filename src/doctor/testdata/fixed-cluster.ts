/** A cluster that consists only of the objects and logs that a test lists, all in the namespace "shop". */
import { checks } from '../checks/checks.js'
import { clientOver } from '../bundle/replies.js'
import { viewCluster } from '../reads/cluster-view.js'
import { withContext } from '../context/context.js'
import { diagnose } from '../verdict/diagnose.js'
import { examine } from '../findings/examination.js'
import { examineCluster } from '../run/doctor.js'
import { takeSnapshot } from '../snapshot/snapshot.js'
import { youngObjects } from '../signs/too-young.js'

export const timeOf = (ms) => new Date(ms).toISOString()

export function podWith(name, { startedMs = 1, isCrashing = false, container = {}, spec = {}, status = {} } = {}) {
  const startedAt = timeOf(startedMs)
  const state = isCrashing
    ? { state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: { terminated: { exitCode: 1, startedAt } }, restartCount: 5 }
    : { state: { running: { startedAt } }, restartCount: 0 }
  return {
    kind: 'Pod',
    metadata: { namespace: 'shop', name, uid: name, labels: { app: name }, creationTimestamp: startedAt },
    spec: { nodeName: 'one', restartPolicy: 'Always', containers: [{ name: 'main', ...container }], ...spec },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: isCrashing ? 'False' : 'True', lastTransitionTime: startedAt }],
      containerStatuses: [{ name: 'main', ready: !isCrashing, ...state, ...status }],
    },
  }
}

function logText(log, query) {
  const lines = log.slice(-Number(query.get('tailLines'))).filter(({ ms }) => !(ms < Date.parse(query.get('sinceTime'))))
  return lines.map(({ ms, text }) => `${ms ? `${timeOf(ms)} ` : ''}${text}\n`).join('').slice(0, Number(query.get('limitBytes')))
}

/** `logs` has the timed lines of each pod by its name, or the HTTP status with which its request fails. */
function clientOf(objects, logs) {
  return clientOver(async ({ path }) => {
    const { pathname, searchParams } = new URL(path, 'https://cluster.invalid')
    if (pathname === '/api') return { status: 200, json: { kind: 'APIVersions', versions: ['v1'] } }
    if (/^\/(?:readyz|livez)/.test(pathname)) return { status: 200, text: 'ok' }
    const [, resource, name, log] = /\/v\d\w*(?:\/namespaces\/[^/]+(?=\/))?\/(\w+)(?:\/([^/]+))?(\/log)?/.exec(pathname) ?? []
    if (log && typeof logs[name] === 'number') return { status: logs[name], json: { kind: 'Status', code: logs[name], message: 'tls: bad record' } }
    if (log) return { status: 200, text: logText(logs[name] ?? [], searchParams) }
    // Calico has a resource of the same name as NetworkPolicy.
    const items = (pathname.includes('calico') ? [] : objects).filter(({ kind }) => `${kind.toLowerCase().replace(/y$/, 'ie')}s` === resource)
    const json = name ? items.find(({ metadata }) => metadata.name === name) : { metadata: {}, items, groups: [] }
    return json ? { status: 200, json } : { status: 404, json: { kind: 'Status', code: 404, reason: 'NotFound' } }
  })
}

/** Runs the whole doctor, with the stages that follow the checks. */
export function examineObjects(objects, logs, nowMs) {
  const access = { server: 'https://cluster.invalid', insecureSkipVerify: false, headers: {} }
  return examineCluster({ access, client: clientOf(objects, logs), machines: { hosts: [], shared: [] } }, { nowMs })
}

/** Runs only the checks of applications and the network. */
export async function diagnoseObjects(objects, logs, nowMs) {
  const cluster = await takeSnapshot(viewCluster(clientOf(objects, logs), { nowMs, namespace: 'shop' }))
  const examination = await examine(checks.filter(({ area }) => area === 'application' || area === 'network'), cluster)
  const result = await withContext(cluster, { ...examination, young: await youngObjects(cluster) })
  return diagnose([{ ...result, isIncomplete: result.isIncomplete || cluster.unseen.length > 0 }], 'shop')
}
