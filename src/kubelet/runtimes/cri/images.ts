import type { AnyContainer } from '../../../api/pods/containers.js'
import type { Clock } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { RequestSlots } from '../../../client/retrying-transport.js'
import { RuntimeError } from '../../runtime.js'
import type { AuthConfig, CriImage, PodSandboxConfig } from './api/types.js'
import { type Credential, credentialsFor } from './credentials.js'
import { type ImageName, parseImageName } from './image-name.js'
import type { PullRecords, PullSecret } from './pull-records/pull-records.js'

export interface ImageService {
  imageStatus(image: string): Promise<CriImage | undefined>
  pullImage(image: string, auth: AuthConfig | undefined, sandboxConfig: PodSandboxConfig): Promise<string>
}

export interface ImagesOptions {
  readonly clock: Clock
  readonly service: ImageService
  /** Credentials of a pod's imagePullSecrets. */
  pullSecrets?(pod: Pod): Promise<readonly Credential[]>
  /** Returns the node's own credentials, which are tried after those of the pod. */
  nodeCredentials?(): readonly Credential[]
  /** Restricts cached images to pods with credentials for them. Without it, any pod can use any image. */
  readonly records?: PullRecords
  /** The number of pulls that run at a time. Defaults to 1. */
  readonly pullsMax?: number | undefined
  readonly onPulled?: PullObserver
}

/** Receives each successful pull. The times are monotonic and include the wait in the queue. */
export type PullObserver = (uid: string, pull: { readonly sizeBytes: number; readonly fromMs: number; readonly toMs: number }) => void

export interface EnsuredImage {
  readonly image: CriImage
  /** The message for the Pulled event. */
  readonly message: string
}

/** Ensures that an image is present according to its pull policy. Throws RuntimeError InvalidImageName, ErrImageNeverPull or ErrImagePull. */
export class Images {
  readonly #options: ImagesOptions
  readonly #slots: RequestSlots

  constructor(options: ImagesOptions) {
    this.#options = options
    this.#slots = new RequestSlots(options.pullsMax ?? 1)
  }

  async ensure(
    pod: Pod,
    container: AnyContainer,
    sandbox: PodSandboxConfig,
    recordEvent: (reason: string, message: string, warning: boolean) => void,
  ): Promise<EnsuredImage> {
    const { service } = this.#options
    const { image: requested = '' } = container
    const name = this.#nameOf(requested, recordEvent)
    const policy = container.imagePullPolicy ?? (name.full.endsWith(':latest') ? 'Always' : 'IfNotPresent')
    const present = policy === 'Always' ? undefined : await service.imageStatus(name.full)
    if (present && !(await this.#mustPull(pod, name, present)))
      return { image: present, message: `Container image "${requested}" already present on machine and can be accessed by the pod` }
    if (policy === 'Never') {
      // An image that the pod may not use gets the same message, which hides that it is present.
      const message = `Container image "${requested}" is not present with pull policy of Never`
      recordEvent('ErrImageNeverPull', message, true)
      throw new RuntimeError('ErrImageNeverPull', message)
    }
    return this.#pull(pod, requested, name, sandbox, recordEvent)
  }

  async #mustPull(pod: Pod, name: ImageName, { id }: CriImage): Promise<boolean> {
    const { records, pullSecrets } = this.#options
    const secrets = async () => credentialsFor(name, (await pullSecrets?.(pod)) ?? []).flatMap(({ secret }) => secret ?? [])
    return (await records?.mustPull(name.full, id, secrets)) ?? false
  }

  #nameOf(requested: string, recordEvent: (reason: string, message: string, warning: boolean) => void): ImageName {
    try {
      return parseImageName(requested)
    } catch (error) {
      recordEvent('InspectFailed', messageOf(error), true)
      throw error
    }
  }

  async #pull(
    pod: Pod,
    requested: string,
    name: ImageName,
    sandbox: PodSandboxConfig,
    recordEvent: (reason: string, message: string, warning: boolean) => void,
  ): Promise<EnsuredImage> {
    const { clock, service, pullSecrets, nodeCredentials, records } = this.#options
    recordEvent('Pulling', `Pulling image "${requested}"`, false)
    const requestedMs = clock.monotonic()
    const credentials = [(await pullSecrets?.(pod)) ?? [], nodeCredentials?.() ?? []].flatMap((source) => credentialsFor(name, source))
    await this.#slots.enter(undefined)
    const beganMs = clock.monotonic()
    const pull = async () => {
      records?.begin(name.full)
      const { ref, secret } = await this.#tryEach(name, credentials, sandbox).catch((error: unknown) => {
        records?.ended(name.full)
        throw error
      })
      const image = (await service.imageStatus(name.full)) ?? (await service.imageStatus(ref))
      if (image) records?.pulled(name.full, image.id, secret)
      return image
    }
    const image = await pull()
      .finally(() => this.#slots.leave())
      .catch((error: unknown) => {
        throw new RuntimeError('ErrImagePull', messageOf(error), { cause: error })
      })
    if (!image) throw new RuntimeError('ErrImagePull', `the container runtime cannot find image "${requested}" after pulling it`)
    const nowMs = clock.monotonic()
    const [took, waited] = [seconds(nowMs - beganMs), seconds(nowMs - requestedMs)]
    const { size: sizeBytes = 0 } = image
    this.#options.onPulled?.(pod.metadata.uid ?? '', { sizeBytes, fromMs: requestedMs, toMs: nowMs })
    const message = `Successfully pulled image "${requested}" in ${took} (${waited} including waiting). Image size: ${sizeBytes} bytes.`
    return { image, message }
  }

  /** Tries each matching credential, or an anonymous pull if there is none. Throws the last error. */
  async #tryEach(
    name: ImageName,
    credentials: readonly Credential[],
    sandbox: PodSandboxConfig,
  ): Promise<{ ref: string; secret: PullSecret | undefined }> {
    const { service } = this.#options
    let failure: unknown
    for (const credential of credentials.length > 0 ? credentials : [undefined]) {
      try {
        return { ref: await service.pullImage(name.full, credential?.auth, sandbox), secret: credential?.secret }
      } catch (error) {
        failure = error
      }
    }
    throw failure
  }
}

/** Formats a duration like Go, truncated to milliseconds. */
function seconds(ms: number): string {
  return ms < 1000 ? `${Math.floor(ms)}ms` : `${Math.floor(ms) / 1000}s`
}
