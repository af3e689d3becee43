/** Recognizes the pods that `helm test` waits for. A simulated one has tested nothing, so it must not succeed unless it is scripted to. */
import { helmTestRole } from '../../../api/helm-hooks.js'
import type { KubeObject } from '../../../api/object.js'
import { controllerOf } from '../../../api/owner.js'
import { realContainersAdvice } from '../../../api/simulation.js'
import { hasReason } from '../../../api/status.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { simulationPrefix } from '../../../api/well-known.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'

export const helmTestMessage =
  `The Helm test did not run, because its pod is simulated. ${realContainersAdvice} ` +
  `To simulate its result, set the pod annotation ${simulationPrefix}exit-code, or create the cluster with --permissive.`

/** Helm stores a release as a Secret, which has one of these statuses while hooks other than tests run. */
const changingReleases = 'owner=helm,status in (pending-install,pending-upgrade,pending-rollback,uninstalling)'
const jobsMax = 1_000

export class HelmTests {
  readonly #client: (() => Client) | undefined
  /** The Jobs by UID, so that the pods of one Job share a request. */
  readonly #jobs = new Map<string, Promise<KubeObject | undefined>>()

  /** Without a client, only the annotations of a pod decide. */
  constructor(client: (() => Client) | undefined) {
    this.#client = client
  }

  async isTest(pod: Pod): Promise<boolean> {
    let role = helmTestRole(pod)
    if (role === 'never') role = helmTestRole((await this.#jobOf(pod)) ?? pod)
    return role === 'only' || (role === 'also' && !(await this.#isReleaseChanging(pod)))
  }

  /** Upstream's Job controller does not mark the pods of a test Job. */
  async #jobOf(pod: Pod): Promise<KubeObject | undefined> {
    const owner = controllerOf(pod)
    if (owner?.kind !== 'Job' || !this.#client) return undefined
    if (this.#jobs.size >= jobsMax) this.#jobs.clear()
    const jobs = this.#client().resource(resources.jobs, { metadataOnly: true })
    const job = this.#jobs.get(owner.uid) ?? ifReadable(jobs.get(pod.metadata.namespace ?? '', owner.name))
    this.#jobs.set(owner.uid, job)
    return job.catch((error: unknown) => {
      this.#jobs.delete(owner.uid)
      throw error
    })
  }

  async #isReleaseChanging({ metadata: { namespace } }: Pod): Promise<boolean> {
    if (!this.#client) return false
    const secrets = this.#client().resource(resources.secrets, { metadataOnly: true })
    const releases = await ifReadable(secrets.list({ namespace, labelSelector: changingReleases }))
    return releases !== undefined && releases.items.length > 0
  }
}

function ifReadable<T>(request: Promise<T>): Promise<T | undefined> {
  return request.catch((error: unknown) => {
    if (hasReason(error, 'NotFound') || hasReason(error, 'Forbidden')) return undefined
    throw error
  })
}
