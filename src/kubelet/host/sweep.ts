/** Periodically removes the containers and files of pods that no longer exist, such as pods deleted while the kubelet was down. */
import { messageOf } from '../../base/errors.js'
import { retried, warning } from '../../base/warning.js'
import type { Kubelet } from '../kubelet.js'
import type { HostedDeps } from '../../client/hosted.js'
import type { OtherRuntime } from './other-runtime.js'

const sweepMs = 5_000

/** A live view of the pod UIDs, because new pods arrive during a sweep. */
class KnownPods extends Set<string> {
  readonly #kubelet: Kubelet

  constructor(kubelet: Kubelet) {
    super()
    this.#kubelet = kubelet
  }

  override has(uid: string): boolean {
    return this.#kubelet.workers.get(uid) !== undefined
  }
}

/** Returns a function that stops the sweeps. */
export function sweepRegularly(real: OtherRuntime, kubelet: Kubelet, { clock, logger }: HostedDeps): () => void {
  let cancel: () => void = () => undefined
  let stopped = false
  const next = () => {
    cancel = clock.timer(clock.roughly(sweepMs), () => {
      const sweep = kubelet.synced ? real.sweep(new KnownPods(kubelet)) : Promise.resolve()
      sweep
        .catch((error: unknown) => logger.warn(warning('Failed to clean up after deleted pods', retried), { error: messageOf(error) }))
        .then(() => {
          if (!stopped) next()
        })
        .catch(() => undefined)
    })
  }
  next()
  return () => {
    stopped = true
    cancel()
  }
}
