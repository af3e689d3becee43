/** Runs the admission chain against an in-memory cluster. */
import type { GroupVersionResource, UnknownObject } from '../../api/object.js'
import { StatusError } from '../../api/status.js'
import type { Pod } from '../../api/types/core-v1.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import type { AdmissionPlugin, AdmissionRequest, Operation } from '../admission/admission.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { Authorizer } from '../authz/authorizer.js'
import { alwaysAllow } from '../authz/union.js'
import { defaultAdmission } from '../defaults.js'
import { Resources } from '../resources.js'
import { FakeAccess } from './fake-access.js'

const admin: UserInfo = { name: 'admin', groups: ['system:masters'] }

interface TestRequest {
  operation?: Operation
  resource?: GroupVersionResource
  subresource?: string
  object?: object
  old?: object
  user?: UserInfo
  name?: string
  dryRun?: boolean
}

export function setUp({ authorizer = alwaysAllow, ...choice }: { enable?: string[]; authorizer?: Authorizer } = {}) {
  const access = new FakeAccess()
  access.add(resources.namespaces, { metadata: { name: 'ns' } })
  access.add(resources.serviceAccounts, { metadata: { name: 'default', namespace: 'ns' } })
  const deps = { access, clock: new VirtualClock(), random: seededRandom(1), authorizer, resources: new Resources() }
  const chain = defaultAdmission(deps, undefined, choice)
  const warnings: string[] = []
  const admit = (ask: TestRequest) => run(chain, requestOf(ask, warnings))
  return { access, deps, admit, warnings }
}

export function requestOf(ask: TestRequest, warnings: string[]): AdmissionRequest {
  const resource = ask.resource ?? resources.pods
  const namespaced = !['nodes', 'namespaces', 'priorityclasses', 'persistentvolumes', 'clusterroles'].includes(resource.resource)
  const object = ask.object && (structuredClone({ metadata: {}, ...ask.object }) as UnknownObject)
  if (object && namespaced) object.metadata.namespace = 'ns'
  return {
    operation: ask.operation ?? 'CREATE',
    resource,
    subresource: ask.subresource ?? '',
    kind: { group: resource.group, version: resource.version, kind: 'Kind' },
    namespace: namespaced ? 'ns' : '',
    name: ask.name ?? object?.metadata.name ?? '',
    user: ask.user ?? admin,
    dryRun: ask.dryRun ?? false,
    object,
    oldObject: ask.old as UnknownObject | undefined,
    options: {},
    warn: (message) => warnings.push(message),
  }
}

export async function run(chain: readonly AdmissionPlugin[], request: AdmissionRequest): Promise<UnknownObject> {
  const mine = chain.filter((plugin) => plugin.handles(request.operation, request.resource, request.subresource))
  for (const plugin of mine) await plugin.mutate?.(request, { round: 0, isNeeded: false })
  for (const plugin of mine) await plugin.validate?.(request)
  return request.object as UnknownObject
}

export async function rejection(promise: Promise<unknown>): Promise<string> {
  const error = await promise.then(
    () => undefined,
    (thrown: unknown) => thrown,
  )
  if (!(error instanceof StatusError)) throw new Error(`was not refused: ${String(error)}`)
  return `${error.code} ${error.message}`
}

export const pod = (spec: object = {}, metadata: object = {}) => ({
  metadata: { name: 'p', ...metadata },
  spec: { containers: [{ name: 'c', image: 'i' }], ...spec },
})
export const podOf = (object: UnknownObject) => object as unknown as Pod
