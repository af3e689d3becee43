import type { Container } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import { RuntimeError, type RuntimeImage } from '../runtime.js'
import { listedName } from '../runtimes/cri/image-name.js'
import { notAttached } from '../volumes/pod-resources.js'
import type { Waiting } from '../pods/status.js'
import type { StartFailure } from './pod-record.js'

/** Computes the retry time and the waiting state after a failed start. */
export const noFailures: ReadonlyMap<string, Waiting> = new Map()

/** Image pulls back off exponentially. */
const imageRetry = { firstMs: 10_000, lastMs: 300_000 }
/** Other failures are retried every ten seconds, as upstream does, so that a fix takes effect quickly. */
const syncRetry = { firstMs: 10_000, lastMs: 10_000 }
/** Upstream's back-off of volume operations. */
export const mountRetry = { firstMs: 500, lastMs: 122_000 }
/**
 * Classifies a runPod error. A real runtime also mounts volumes and prepares claims, and those errors keep their own reason and message.
 * Volume errors are retried sooner.
 */
export function sandboxFailure(error: unknown) {
  const message = messageOf(error)
  const reason = error instanceof RuntimeError ? error.reason : ''
  if (reason === 'FailedMount' || reason === notAttached) return { reason, message, retry: mountRetry, needsEvent: reason !== notAttached }
  if (reason === 'FailedPrepareDynamicResources') return { reason, message, needsEvent: true }
  return { reason: 'FailedCreatePodSandBox', message: `Failed to create pod sandbox: ${message}`, needsEvent: true }
}

/** How long the status shows ErrImagePull before it changes to ImagePullBackOff. */
const shownMs = 5_000

export function startFailed(
  before: StartFailure | undefined,
  { reason, message, hadImage = false }: { readonly reason: string; readonly message: string; readonly hadImage?: boolean },
  nowMs: number,
  { firstMs, lastMs } = reason === 'ErrImagePull' ? imageRetry : syncRetry,
): StartFailure {
  const failures = (before?.failures ?? 0) + 1
  const waitMs = Math.min(firstMs * 2 ** Math.min(failures - 1, 10), lastMs)
  return { reason, message, failures, failedAtMs: nowMs, retryAtMs: nowMs + waitMs, hadImage, eventsRecorded: false }
}

export function hasImage(images: readonly RuntimeImage[], image: string): boolean {
  const listed = listedName(image)
  return images.some(({ names }) => names.includes(listed))
}

/** Returns whether an image has appeared since its pull failed, for example through `ctr images import`. That ends the backoff. */
export function imageAppeared(
  failure: StartFailure,
  { image = '', imagePullPolicy }: Container,
  images: () => readonly RuntimeImage[],
): boolean {
  return failure.reason === 'ErrImagePull' && !failure.hadImage && imagePullPolicy !== 'Always' && hasImage(images(), image)
}

/** Returns the container's waiting state and the time of its next change. */
export function waitingOf(failure: StartFailure, container: Container, nowMs: number): { state: Waiting; atMs: number } {
  const { reason, message, failedAtMs, retryAtMs } = failure
  if (reason !== 'ErrImagePull') return { state: { reason, message }, atMs: retryAtMs }
  if (nowMs < failedAtMs + shownMs) return { state: { reason, message }, atMs: failedAtMs + shownMs }
  return {
    state: { reason: 'ImagePullBackOff', message: `Back-off pulling image "${container.image}": ErrImagePull: ${message}` },
    atMs: retryAtMs,
  }
}
