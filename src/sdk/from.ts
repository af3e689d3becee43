/** Starts the runtime of `startCluster({ from })`. */
import { fileURLToPath } from 'node:url'
import type { UnknownObject } from '../api/object.js'
import type { Pod } from '../api/types/core-v1.js'
import { timestamp } from '../base/clock.js'
import { silentLogger } from '../base/logger.js'
import { realRandom } from '../base/random.js'
import { realClock } from '../base/real-clock.js'
import { escapeLine } from '../base/terminal-text.js'
import { warning } from '../base/warning.js'
import { commandTransport, userAgentOf } from '../client/kubeconfig/connect.js'
import { readUserKubeconfig } from '../client/kubeconfig/read-kubeconfig.js'
import { restClient } from '../client/rest-client.js'
import type { ClusterCopy } from '../copy/copy.js'
import { readFilesForCluster } from '../copy/read/files.js'
import { readLiveCopy } from '../copy/read/live.js'
import { applyManifests } from '../copy/seed/apply.js'
import { seedOf } from '../copy/seed/seed.js'
import { withSourceRecord } from '../copy/seed/source-record.js'
import { omissionMessages, sortGaps } from '../copy/sort-gaps.js'
import { kubeconfigFiles } from '../local/api/kubeconfig-merge.js'
import { thisPlatform } from '../local/home/platform.js'
import { checkShape } from './check-shape.js'
import type { ClusterOptions, CopySource } from './options.js'
import { masterUser } from './runtime/control-plane.js'
import { type Runtime, startRuntime } from './runtime/runtime.js'
import { warn } from './warn.js'

export async function startCopy(from: CopySource, options: ClusterOptions): Promise<Runtime> {
  const copy = await readSource(from)
  const startsAtMs = (options.clock ?? realClock()).now()
  const seed = withSourceRecord(seedOf(copy, { startsAtMs }), copy.takenAtMs)
  const aheadMs = copy.takenAtMs - startsAtMs
  const objects = aheadMs > 0 ? seed.objects.map((object) => backdated(object, aheadMs)) : seed.objects
  const runtime = await startRuntime({ ...options, contents: { ...seed, objects }, hasSourceRecord: true })
  try {
    const rejected = await applyManifests(runtime.clientAs(masterUser('admin'), 'admin'), seed.manifests)
    const sorted = sortGaps([...seed.gaps, ...rejected], ['cluster'])
    const omissions = omissionMessages(sorted)
    if (omissions.length > 0 && !options.permissive) throw incompleteCopy(omissions)
    for (const message of omissions) warn(warning(message, { chosenWith: 'permissive' }))
    for (const message of sorted.warnings) warn(message)
  } catch (error) {
    await runtime.stop()
    throw error
  }
  return runtime
}

function incompleteCopy(omissions: readonly string[]): Error {
  const lines = omissions.map((message) => `  ${escapeLine(message)}`)
  const advice = 'Correct the source, or pass { permissive: true } to start without those parts.'
  return new Error(['startCluster: the copy would lack parts of its source:', ...lines, advice].join('\n'))
}

async function readSource(from: CopySource): Promise<ClusterCopy> {
  const paths: unknown[] = [from].flat()
  const isPath = (path: unknown): path is string | URL => (typeof path === 'string' && path !== '') || path instanceof URL
  if (paths.length > 0 && paths.every(isPath))
    return readFilesForCluster(paths.map((path) => (path instanceof URL ? fileURLToPath(path) : path)))
  // Any other object, such as a promise, must not select the current context by accident.
  if (Object.prototype.toString.call(from) !== '[object Object]')
    throw new TypeError('startCluster: the option from must be a path, a file URL, a list of them, or { kubeconfig, context }')
  checkShape('startCluster: from', { kubeconfig: 'string', context: 'string' }, from)
  return readContext(from as object)
}

async function readContext({ kubeconfig, context }: { kubeconfig?: string; context?: string }): Promise<ClusterCopy> {
  // The error for a missing file would repeat the credentials.
  if (/^\s*\{|\n/.test(kubeconfig ?? '')) throw new TypeError('startCluster: from.kubeconfig must be the path of a file, not its contents')
  const platform = thisPlatform()
  const files = kubeconfigFiles({
    given: kubeconfig,
    variable: process.env.KUBECONFIG,
    listSeparator: platform.listSeparator,
    home: platform.kubectlHome(),
  })
  const access = readUserKubeconfig(files, { context, env: process.env })
  if (!access) throw new Error(`startCluster: no kubeconfig found at ${files.join(' or ')}. Pass its path as from.kubeconfig.`)
  const clock = realClock()
  const transport = commandTransport(access, { clock, random: realRandom(), logger: silentLogger, resolvePath: (path) => path })
  const client = restClient(transport, { userAgent: userAgentOf('quorate-copy') })
  try {
    return await readLiveCopy({ name: access.name, client, clock })
  } finally {
    await client.close()
  }
}

/** Returns a pod with earlier conditions. On a clock that is behind the source's, a pod would otherwise never pass its minReadySeconds. */
function backdated(object: UnknownObject, ms: number): UnknownObject {
  const { kind, status } = object as Pod
  if (kind !== 'Pod' || !status?.conditions) return object
  const conditions = status.conditions.map(({ lastTransitionTime: at, ...condition }) => ({
    ...condition,
    lastTransitionTime: at && timestamp(Date.parse(at) - ms),
  }))
  return { ...object, status: { ...status, conditions } }
}
