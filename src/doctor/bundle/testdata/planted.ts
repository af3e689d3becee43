/** Collects the bundle of a made-up cluster, and searches it for a credential. */
import { builtinResources } from '../../../api/registry.js'
import type { Diagnosis } from '../../verdict/diagnose.js'
import type { HostView } from '../../host/view.js'
import { type FakeMachine, fakeView } from '../../testdata/fake-view.js'
import type { Bundle } from '../format.js'
import type { Reply } from '../../reads/reply.js'
import { collectBundle } from '../record.js'
import { clientOver } from '../replies.js'

export interface Scene {
  /** The objects of each resource, by its plural name. The server returns whole objects even if the doctor requests only metadata. */
  readonly objects?: Readonly<Record<string, readonly { readonly metadata: { readonly name: string; readonly namespace?: string } }[]>>
  /** The log of every container. */
  readonly log?: string
  /** The reply to each path that contains the key. */
  readonly replies?: Readonly<Record<string, Reply>>
  readonly host?: FakeMachine
  readonly server?: string
}

export interface Collected {
  readonly diagnosis: Diagnosis
  readonly bundle: Bundle
  /** The resources, replies, files and programs of the scene that the doctor did not read. */
  readonly unread: readonly string[]
}

export const created = '2026-01-01T00:00:00Z'
export const nowMs = Date.parse(created) + 3_600_000

export async function collectScene(scene: Scene, { showsValues = false } = {}): Promise<Collected> {
  const { target, unread } = targetOf(scene)
  return { ...(await collectBundle('prod', target, { nowMs, showsValues })), unread: [...unread] }
}

export function targetOf({ objects = {}, log = '', replies = {}, host, server = 'https://127.0.0.1:1' }: Scene) {
  const unread = new Set(Object.keys({ ...objects, ...replies, ...host?.files, ...host?.programs }))
  const client = clientOver(async ({ path }) => {
    const [key, reply] = Object.entries(replies).find(([each]) => path.includes(each)) ?? []
    if (key && reply) return unread.delete(key), reply
    if (path === '/api') return { status: 200, json: { kind: 'APIVersions', versions: ['v1'] } }
    if (path === '/apis/gateway.networking.k8s.io') return { status: 200, json: { kind: 'APIGroup' } }
    if (path.includes('/log?')) return { status: 200, text: log }
    const [, namespace, resource = '', name] = /^\/(?:api|apis\/[^/]+)\/[^/]+\/(?:namespaces\/([^/]+)\/)?([^/?]+)(?:\/([^/?]+))?/.exec(path) ?? []
    const items = (objects[resource] ?? []).filter(({ metadata }) => metadata.namespace === (namespace ?? metadata.namespace))
    unread.delete(resource)
    const isServed = resource in objects || builtinResources().some((each) => each.resource === resource)
    const json = name ? items.find(({ metadata }) => metadata.name === name) : isServed && { metadata: {}, items }
    return json ? { status: 200, json } : { status: 404, json: { kind: 'Status', code: 404, message: `${resource} "${name}" not found`, details: { name } } }
  })
  const hosts = host ? [{ node: 'cp-1', role: 'control-plane' as const, isOn: true, components: [], view: watched(fakeView(host), unread) }] : []
  const access = { server, insecureSkipVerify: false, headers: {} }
  return { target: { access, client, machines: { hosts, shared: [] } }, unread }
}

function watched(view: HostView, unread: Set<string>): HostView {
  return {
    ...view,
    file: (path) => (unread.delete(path), view.file(path)),
    run(argv) {
      for (const key of unread) if (argv.join(' ').includes(key)) unread.delete(key)
      return view.run(argv)
    },
  }
}

/** Returns the text around each copy of a credential: as it is, escaped, URL-encoded, or at any offset in base64. */
export function copiesIn(bundle: Bundle, credential: string): readonly string[] {
  const text = JSON.stringify(bundle)
  const decoded = (text.match(/[A-Za-z\d+/_-]{8,}/g) ?? []).flatMap((run) => [0, 1, 2, 3].map((at) => Buffer.from(run.slice(at), 'base64').toString()))
  const forms = new Set([credential, JSON.stringify(credential).slice(1, -1), encodeURIComponent(credential), credential.toLowerCase()])
  return [text, decoded.join('\n')].flatMap((each) =>
    [...forms].flatMap((form) => each.split(form).slice(0, -1).map((before) => `${before.slice(-70)}${form}`)),
  )
}

/** Returns a pod that keeps crashing, so that the doctor reads its log, events and ConfigMaps. */
export function crashingPod(name: string, container: object, { spec = {}, metadata = {}, message = '' } = {}) {
  const lastState = { terminated: { exitCode: 1, reason: 'Error', startedAt: created, finishedAt: created, message } }
  return {
    metadata: { name, namespace: 'shop', uid: name, creationTimestamp: created, labels: { app: name }, ...metadata },
    spec: { nodeName: 'cp-1', serviceAccountName: 'default', containers: [{ name: 'main', image: 'app:1', ...container }], ...spec },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: created }],
      containerStatuses: [{ name: 'main', ready: false, restartCount: 9, state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState }],
    },
  }
}

/** Returns an object in the namespace "shop". */
export const named = <T extends object>(name: string, fields: T, metadata: object = {}) => ({
  metadata: { name, namespace: 'shop', creationTimestamp: created, ...metadata },
  ...fields,
})
