/** The contract for the checks of `quorate e2e`. A check passes only if it has seen the cluster do the work. */
import type { Pod } from '../api/types/core-v1.js'
import type { OwnerReference } from '../api/types/meta-v1.js'
import type { Scratch } from '../test-pods/scratch.js'
import type { Station } from '../test-pods/stations.js'
import { poll } from '../test-pods/wait.js'

export type Area = 'api' | 'scheduling' | 'rollout' | 'services' | 'dns' | 'storage' | 'rbac' | 'kubelet' | 'network' | 'availability'

export interface E2eCheck {
  /** Scripts depend on the ID, so it must not change. */
  readonly id: string
  readonly area: Area
  /** The IDs of earlier checks that must pass first. */
  readonly needs?: readonly string[]
  /** Returns a sentence about the work that succeeded. Throws Skipped if the check cannot run here, and any other error if it fails. */
  run(context: CheckContext): Promise<string>
}

/** The namespace, and the objects that several checks share. Each is created on first use. */
export interface CheckContext extends Scratch {
  /** Returns a ready pod that the scheduler has placed. */
  pod(): Promise<Pod>
  stations(): Promise<readonly Station[]>
  /** Returns the owner references for an object that the cluster must delete if this run is killed. */
  expiry(): Promise<OwnerReference[]>
}

/** The result of a check. `-o json` prints it as it is, so its keys are a public interface. */
export interface CheckResult {
  readonly id: string
  readonly area: Area
  readonly status: 'passed' | 'failed' | 'skipped'
  /** The work that succeeded, the failure, or the reason for the skip. */
  readonly message: string
  readonly durationMs: number
}

/** A check cannot run on this cluster. The message gives the reason. */
export class Skipped extends Error {}

/** Waits until `problem` returns undefined. If the time is up first, throws its last message. */
export async function eventually(context: Scratch, ms: number, problem: () => Promise<string | undefined>): Promise<void> {
  const last = await poll(context, ms, problem, (each) => each === undefined)
  if (last !== undefined) throw new Error(`${last} after ${ms / 1000} s`)
}

/** Skips a check that runs a program in a pod, if the pods are simulated. */
export function requirePrograms({ runtime }: Scratch): void {
  if (runtime === 'simulated') throw new Skipped('needs real containers, but the nodes are simulated')
}
