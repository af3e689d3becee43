/** `quorate doctor --probe`: the only part of the doctor that changes the cluster. It works in a namespace of its own, and removes it. */
import { messageOf, QuorateError } from '../../base/errors.js'
import { untilAborted } from '../../base/until-aborted.js'
import { createScratch, removeScratch, type Scratch, type TestAccess } from '../../test-pods/scratch.js'
import { policyObstacle, type Station, type Stations, startStations } from '../../test-pods/stations.js'
import { type TestNodes, testNodesOf } from '../../test-pods/test-nodes.js'
import { PodStartError, runInPod } from '../../test-pods/test-pods.js'
import type { Check, Found } from '../findings/check.js'
import { servicePorts } from '../checks/network/service-ports.js'
import { combined, type Examination, examine } from '../findings/examination.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { subjectText } from '../objects/subject.js'
import { clipped } from '../objects/text.js'
import { apiServerProbe } from './api-server.js'
import { kubeletProbe } from './kubelets.js'
import { dnsProbe, packetSizeProbe, podNetworkProbe, serviceProbe } from './paths.js'
import { networkSubjects, nodesText, type Probing } from './probing.js'
import { targetPortProbe } from './target-ports.js'

const podChecks: readonly Check<Probing>[] = [podNetworkProbe, packetSizeProbe, serviceProbe, apiServerProbe, dnsProbe, targetPortProbe]
export const probeChecks: readonly Check<Probing>[] = [...podChecks, kubeletProbe]

/** Reports any obstacle under `notChecked`. Throws only if it is interrupted, and only after it has removed the namespace. */
export async function probeCluster(access: TestAccess, cluster: Snapshot): Promise<Examination> {
  let nodes: TestNodes
  let kubelets: Examination
  try {
    nodes = testNodesOf(cluster.nodes)
    // Such a cluster has no traffic that could fail, so the verdict stands.
    if (nodes.runtime !== 'containers') return { ...notTried('no node runs real containers', probeChecks), isIncomplete: false }
    // This check needs no test pods, which are useless if the API server cannot reach their kubelets.
    kubelets = await untilAborted(examine([kubeletProbe], { cluster }), access.signal)
  } catch (error) {
    access.signal.throwIfAborted()
    return notTried(messageOf(error), probeChecks)
  }
  const pods = await probeWithPods(access, nodes, cluster)
  return { ...pods, ...combined([kubelets, pods]) }
}

async function probeWithPods(access: TestAccess, nodes: TestNodes, cluster: Snapshot): Promise<Examination> {
  if (nodes.nodes.length === 0) return notTried('no node is Ready and accepts test pods')
  let scratch: Scratch | undefined
  let examination: Examination
  try {
    scratch = await createScratch(access, nodes, 'probe')
    examination = await probeIn(scratch, cluster)
  } catch (error) {
    examination = notTried(messageOf(error))
  }
  const remains = scratch && (await removeScratch(scratch))
  if (remains && access.signal.aborted) throw new QuorateError('Interrupted', `the test was interrupted, and ${remains}`)
  access.signal.throwIfAborted()
  return remains ? { ...examination, notChecked: [...examination.notChecked, { check: 'probe-cleanup', why: remains }] } : examination
}

async function probeIn(scratch: Scratch, cluster: Snapshot): Promise<Examination> {
  const { started, failed } = await startStations(scratch)
  const obstacle = await policyObstacle(scratch)
  if (obstacle) return notTried(obstacle)
  const unusable = failed.concat(...(await Promise.all(started.map((station) => tryCommand(scratch, station)))))
  const stuck = unusable.filter(({ error }) => error instanceof PodStartError && error.kind === 'stuck')
  const found = stuck.length > 0 ? [podsDoNotStart(stuck)] : []
  const [first, ...others] = started.filter((station) => !unusable.some(({ node }) => node === station.node))
  if (!first) return { ...notTried(messageOf(unusable[0]?.error)), found }
  const notChecked = unusable.map(({ node, error }) => ({ check: podNetworkProbe.id, why: `node ${node}: ${clipped(messageOf(error))}` }))
  const paths = await examine(podChecks, { cluster, scratch, stations: [first, ...others] })
  return { ...paths, found: [...found, ...paths.found], notChecked: [...notChecked, ...paths.notChecked], isTrafficTried: true }
}

/** Returns the failure of a station whose pod cannot run a command. */
async function tryCommand(scratch: Scratch, { node, client }: Station): Promise<Stations['failed']> {
  try {
    await runInPod(scratch, client, 'true')
    return []
  } catch (error) {
    return [{ node, error: new Error(`cannot run a command in a test pod: ${messageOf(error)}`) }]
  }
}

function podsDoNotStart(stuck: Stations['failed']): Found {
  const nodes = stuck.map(({ node }) => node)
  return {
    check: podNetworkProbe.id,
    area: podNetworkProbe.area,
    cause: `new pods do not start on ${nodesText(nodes)}`,
    about: [],
    because: nodes.flatMap(networkSubjects),
    evidence: stuck.map(({ error }) => clipped(messageOf(error))),
    remedy: 'Check the kubelet, the container runtime and the network plugin there.',
    isClusterWide: true,
  }
}

function notTried(why: string, checks = podChecks): Examination {
  const notChecked = checks.map(({ id }) => ({ check: id, why: clipped(why) }))
  return { found: [], notChecked, checked: 0, isIncomplete: true }
}

/** Removes the guesses about a Service's targetPort that the probe has replaced with a measurement. */
export function withoutGuesses(examination: Examination, probed: Examination): Examination {
  const measured = new Set(probed.found.filter(({ check }) => check === targetPortProbe.id).flatMap(({ about }) => about.map(subjectText)))
  const isReplaced = ({ check, confidence, about }: Found) =>
    check === servicePorts.id && confidence === 'likely' && about.every((subject) => measured.has(subjectText(subject)))
  return { ...examination, found: examination.found.filter((finding) => !isReplaced(finding)) }
}
