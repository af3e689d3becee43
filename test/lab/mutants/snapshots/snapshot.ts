/** Saves the state in which the doctor saw a mutant, so that replay.ts can grade another version of the doctor without a lab. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { apiVersionOf, type KubeObject } from '../../../../src/api/object.js'
import type { Pod } from '../../../../src/api/types/core-v1.js'
import { discover, supports } from '../../../../src/client/served-resources.js'
import type { Mutation } from '../../../../src/drills/random/mutation.js'
import type { Installation } from '../installation.js'

export interface Snapshot {
  readonly mutation: Mutation
  readonly delivery: string
  readonly namespace: string
  readonly nowMs: number
  /** The objects by "group/resource". */
  readonly objects: Readonly<Record<string, readonly KubeObject[]>>
  /** Discovery documents and logs by their path. */
  readonly texts: Readonly<Record<string, string>>
}

export function logPath(namespace: string, pod: string, container: string, previous: boolean): string {
  return `/api/v1/namespaces/${namespace}/pods/${pod}/log?container=${container}&previous=${previous}&timestamps=true`
}

/** Writes a file into the directory that SNAPSHOTS names, if it is set. The file contains the application's Secrets. */
export async function saveSnapshot(
  { lab: { client }, application, namespace }: Installation,
  { number, mutation, delivery }: Pick<Snapshot, 'mutation' | 'delivery'> & { readonly number: number },
): Promise<void> {
  const directory = process.env.SNAPSHOTS
  if (!directory) return
  const served = (await discover(client)).preferred.filter((of) => supports(of, 'list', 'watch') && of.group !== 'events.k8s.io')
  const namespaces = [undefined, namespace, 'default', 'kube-system', 'kube-node-lease', 'cert-manager']
  const nowMs = Date.now()
  const lists = served.map(async (of) => {
    // Events and Helm's records are too large to list for all installations.
    const scope = ['events', 'secrets'].includes(of.resource) ? { namespace } : {}
    const { items } = await client.resource(of).list(scope)
    return [`${of.group}/${of.resource}`, items.filter(({ metadata }) => namespaces.includes(metadata.namespace))] as const
  })
  const objects = Object.fromEntries(await Promise.all(lists))
  const logs = (objects['/pods'] as Pod[])
    .filter(({ metadata }) => metadata.namespace === namespace)
    .flatMap(({ metadata: { name = '' }, spec }) =>
      [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].flatMap((container) =>
        [false, true].map((previous) => logPath(namespace, name, container.name, previous)),
      ),
    )
  const groups = served.flatMap((of) => (of.group ? [`/apis/${of.group}`, `/apis/${apiVersionOf(of)}`] : []))
  const texts: Record<string, string> = {}
  const reads = [...new Set([...logs, '/version', '/readyz?verbose', '/api', '/api/v1', '/apis', ...groups])].map(async (path) => {
    const { status, body } = await client.raw({ method: 'GET', path })
    if (status === 200) texts[path] = new TextDecoder().decode(body)
  })
  await Promise.all(reads)
  mkdirSync(directory, { recursive: true })
  const snapshot: Snapshot = { mutation, delivery, namespace, nowMs, objects, texts }
  writeFileSync(join(directory, `${application.name}-${number}-${delivery}.json`), JSON.stringify(snapshot), { mode: 0o600 })
}
