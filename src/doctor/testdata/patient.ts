/** An in-process cluster for tests to break. It has real controllers and a real scheduler, simulated kubelets and a virtual clock. */
import type { KubeObject } from '../../api/object.js'
import type { Deployment } from '../../api/types/apps-v1.js'
import type { Pod, PodSpec } from '../../api/types/core-v1.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { type Cluster, type ClusterOptions, startCluster } from '../../sdk/cluster.js'
import type { Check, Finding } from '../findings/check.js'
import { viewCluster } from '../reads/cluster-view.js'
import { diagnose, type Diagnosis } from '../verdict/diagnose.js'
import { examine } from '../findings/examination.js'
import { commandText } from '../objects/kubectl.js'
import { type Snapshot, takeSnapshot } from '../snapshot/snapshot.js'
import { expectCommandRules } from './command-rules.js'
import { expectSafeRemedies } from './hostile-view.js'

export interface Patient extends Cluster {
  readonly clock: VirtualClock
  /** Returns the current findings of one check. Every scenario is also checked with hostile text in its objects (hostile-view.ts). */
  findings(check: Check): Promise<readonly Finding[]>
  diagnosis(checks: readonly Check[], namespace?: string): Promise<Diagnosis>
}

/** Returns the finding with its whole sentence in `cause`. */
export const withMessage = ({ message, ...finding }: Finding): Finding => ({ ...finding, cause: message ? `${finding.cause}: ${message}` : finding.cause })

/** Returns a snapshot in which every container has this log. */
export function snapshotWithLog({ client, clock }: Patient, log: readonly string[]): Promise<Snapshot> {
  return takeSnapshot({ ...viewCluster(client, { nowMs: clock.now() }), readLog: async () => log.map((text) => ({ ms: 0, text })) })
}

export async function startPatient(options: Omit<ClusterOptions, 'clock'> = {}): Promise<Patient> {
  const clock = new VirtualClock()
  const cluster = await startCluster({ nodes: 2, ...options, clock })
  const view = (namespace?: string) => viewCluster(cluster.client, { nowMs: clock.now(), ...(namespace ? { namespace } : {}) })
  return {
    ...cluster, clock,
    async findings(check) {
      const cluster = await takeSnapshot(view())
      const found = await check.run(cluster)
      await expectSafeRemedies([check], cluster)
      expectCommandRules(found)
      return found.map((finding) => ({ ...withMessage(finding), commands: finding.commands?.map(commandText) }))
    },
    async diagnosis(checks, namespace) {
      const cluster = await takeSnapshot(view(namespace))
      const diagnosis = diagnose([await examine(checks, cluster)], namespace)
      await expectSafeRemedies(checks, cluster)
      expectCommandRules(diagnosis.causes)
      return diagnosis
    },
  }
}

/** `annotations` script its simulated containers: docs/guides/simulation.md. */
export interface Parts {
  readonly annotations?: Record<string, string>
  readonly labels?: Record<string, string>
  readonly spec?: Partial<PodSpec>
}

const container = { name: 'main', image: 'registry.example.com/app:1' }

export function podOf(name: string, { annotations = {}, labels = { app: name }, spec = {} }: Parts = {}): Pod & KubeObject {
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'default', annotations, labels }, spec: { containers: [container], ...spec } }
}

export function deploymentOf(name: string, replicas: number, parts: Parts = {}): Deployment {
  const { metadata, spec } = podOf(name, parts)
  const { annotations = {}, labels = {} } = metadata
  return {
    apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name, namespace: 'default' },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { annotations, labels }, spec: spec as PodSpec } },
  }
}

export { resources }
