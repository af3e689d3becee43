/** Runs a seeded sequence on one API server, and records everything that clients and admission webhooks receive. */
import { createInterface } from 'node:readline'
import { expect, vi } from 'vitest'
import { seededRandom } from '../../../../src/base/random.js'
import type { ControlPlane } from '../../../support/kubernetes/control-plane.js'
import { create, open, send } from '../client.js'
import { nextCall, selectRed, widgetName } from './steps.js'
import type { Webhooks } from './webhooks.js'
import { collection, versions, type Widget, widget } from './widget.js'

export interface Server {
  readonly plane: ControlPlane
  readonly webhooks: Webhooks
}

export interface Step {
  readonly request: unknown
  readonly result: unknown
}

const stepCount = 30
/** The watches end at the widget with this name. */
const lastName = 'last'
const generated = new Set(['uid', 'resourceVersion', 'creationTimestamp', 'time'])

/** Masks the values that differ between two runs on the same server. */
function normalized(value: unknown): unknown {
  const identity = (entry: Record<string, string>): string =>
    ['manager', 'operation', 'subresource', 'apiVersion'].map((key) => entry[key]).join()
  return JSON.parse(JSON.stringify(value), (key, item: unknown) => {
    if (generated.has(key) && item) return 'MASKED'
    // The order of the entries depends on the second in which each one was written.
    if (key === 'managedFields') return (item as Record<string, string>[]).toSorted((a, b) => identity(a).localeCompare(identity(b)))
    // Kubernetes lists the conflicts of several managers in the random order of a Go map.
    if (key === 'causes') return (item as object[]).map((cause) => Object.entries(cause).map(String).toSorted().join('; ')).toSorted()
    return key === 'message' ? String(item).replaceAll(/\d{4}-[\d-]+T[\d:]+Z/g, 'MASKED') : item
  })
}

/** Returns the stored widget once the watch cache has it. With a stale cache, Kubernetes would admit the next write against old data first. */
async function settled(plane: ControlPlane, namespace: string): Promise<Widget | undefined> {
  const path = `${collection('v1', namespace)}/${widgetName}`
  const stored = await send<Widget>(plane, { method: 'GET', path })
  await vi.waitFor(async () => expect(await send(plane, { method: 'GET', path: `${path}?resourceVersion=0` })).toEqual(stored), {
    timeout: 20_000,
    interval: 5,
  })
  return stored.code === 404 ? undefined : stored.body
}

async function watch(plane: ControlPlane, path: string, resourceVersion: string | undefined): Promise<Step> {
  const response = await open(plane, { method: 'GET', path: `${path}&resourceVersion=${resourceVersion}&timeoutSeconds=20` })
  const events: unknown[] = []
  for await (const line of createInterface(response)) {
    const event = JSON.parse(line) as { object?: Widget }
    events.push(event)
    if (event.object?.metadata.name === lastName) {
      response.destroy()
      return { request: path, result: normalized(events) }
    }
  }
  throw new Error(`the watch ${path} ended before the last widget. Its last event was ${JSON.stringify(events.at(-1))}`)
}

export async function record({ plane, webhooks }: Server, namespace: string, seed: number): Promise<Step[]> {
  const all = collection('v1', namespace)
  await send(plane, { method: 'DELETE', path: all })
  const { resourceVersion } = (await send<Widget>(plane, { method: 'GET', path: all })).body.metadata
  const random = seededRandom(seed)
  const steps: Step[] = []
  let stored = await settled(plane, namespace)
  while (steps.length < stepCount) {
    const call = nextCall(random, namespace, stored)
    webhooks.seen.clear()
    const response = await send(plane, call)
    stored = await settled(plane, namespace)
    steps.push({
      request: normalized(call),
      result: normalized({ response, stored, webhooks: Object.fromEntries(webhooks.seen) }),
    })
  }
  await create(plane, all, widget('v1', { name: lastName }, { color: 'red' }))
  for (const version of versions)
    for (const query of ['watch=true', `watch=true&${selectRed(version)}`])
      steps.push(await watch(plane, `${collection(version, namespace)}?${query}`, resourceVersion))
  return steps
}
