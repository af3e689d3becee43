/** Builds one generated cluster on upstream's control plane, rehearses its failure, and then causes that failure. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { untilAborted } from '../../../src/base/until-aborted.js'
import { type TestCluster, upCluster } from '../../support/cluster.js'
import { drain } from './drain.js'
import { namespaces, type Plan } from './generate.js'
import { workloadKey } from './history.js'
import { listOf, manifestsOf, sharedManifests, zoneLabel } from './manifests.js'
import { clock, Observer } from './observer.js'
import { predictionOf, rehearse } from './prediction.js'
import type { Observation, Trial } from './score.js'

export interface TrialOptions {
  readonly binaries: string
  /** The directory for this trial's files. */
  readonly directory: string
  /** The time without a change after which a cluster is at rest. */
  readonly quietMs: number
  readonly signal: AbortSignal
}

/** This exceeds the start-up time of every generated pod. */
const installedQuietMs = 12_000
const exportedResources =
  'nodes,ns,pods,deploy,rs,sts,ds,controllerrevisions,jobs,svc,endpointslices,sa,cm,pdb,pv,pvc,sc,priorityclasses,csinodes,csidrivers'

async function install(cluster: TestCluster, observer: Observer, { waves, scenario }: Plan): Promise<void> {
  const create = (manifests: readonly object[]) => cluster.kubectlWith(listOf(manifests), 'create', '-f', '-')
  await cluster.kubectl('taint', 'nodes', '--selector=pool=dedicated', 'dedicated=inference:NoSchedule')
  if (scenario.type === 'drain') await cluster.kubectl('label', 'nodes', ...scenario.nodes, scenario.target)
  await create(sharedManifests(namespaces))
  for (const wave of waves) {
    await create(wave.flatMap(manifestsOf))
    await observer.untilReady(wave.map(workloadKey))
  }
  await observer.untilAtRest(installedQuietMs)
}

async function causeFailure(cluster: TestCluster, observer: Observer, plan: Plan, quietMs: number): Promise<Observation> {
  const { type, target, nodes } = plan.scenario
  const lostNodes = type === 'drain' ? [] : nodes
  if (type !== 'drain') await cluster.quorate('kill', type === 'zone' ? `--zone=${target}` : target)
  observer.history.begin(plan.waves.flat().map(workloadKey), lostNodes, clock.monotonic())
  const blockers = type === 'drain' ? await drain(observer, nodes, quietMs) : []
  await observer.untilAtRest(quietMs, lostNodes)
  return { workloads: observer.history.outcomes(), blockers }
}

async function examine(cluster: TestCluster, observer: Observer, plan: Plan, { directory, quietMs }: TrialOptions): Promise<Trial> {
  const save = (name: string, text: string): void => writeFileSync(join(directory, name), `${text.trimEnd()}\n`)
  const { type, target, nodes } = plan.scenario
  const flags = type === 'drain' ? ['--drain', target] : ['--lose', `${type}=${target}`]
  save('flags', flags.join(' '))
  await install(cluster, observer, plan)
  const { changedAtMs } = observer.history
  save('export.json', await cluster.kubectl('get', exportedResources, '-A', '-o', 'json'))
  const rehearsal = await rehearse(cluster, flags)
  save('prediction.json', rehearsal.stdout)
  if (observer.history.changedAtMs !== changedAtMs) throw new Error(`a pod changed during the rehearsal: ${observer.history.log.at(-1)}`)
  const observation = await causeFailure(cluster, observer, plan, quietMs)
  save('observation.json', JSON.stringify(observation, undefined, 2))
  save('pods.log', observer.history.log.join('\n'))
  save('after.json', await cluster.kubectl('get', 'nodes,pods,pdb,events', '-A', '-o', 'json'))
  return { seed: plan.seed, prediction: predictionOf(rehearsal, nodes), observation }
}

export async function runTrial(plan: Plan, options: TrialOptions): Promise<Trial> {
  const config = join(options.directory, 'kind.json')
  // The control plane node is in no zone, so no scenario loses it.
  const nodes = [
    { role: 'control-plane' },
    ...plan.workers.map(({ zone, pool }) => ({ role: 'worker', labels: { [zoneLabel]: zone, pool } })),
  ]
  mkdirSync(options.directory, { recursive: true })
  writeFileSync(config, JSON.stringify({ apiVersion: 'kind.x-k8s.io/v1alpha4', kind: 'Cluster', nodes }))
  const cluster = await upCluster(
    `seed-${plan.seed}`,
    '--distribution=upstream',
    `--kubernetes-dir=${options.binaries}`,
    `--config=${config}`,
  )
  let observer: Observer | undefined
  try {
    observer = new Observer(cluster.kubeconfig)
    return await untilAborted(examine(cluster, observer, plan, options), options.signal)
  } finally {
    await observer?.close()
    await cluster.remove()
  }
}
