/** Reads lists and watches, and checks that they have the expected number of objects. */
import { namespace } from '../served-api.js'
import { asMergePatch, type Client, contentOf } from './client.js'
import type { Scene } from './kind.js'
import { marker } from './objects.js'

export const pods = `${namespace}/pods`
const pageSize = 500

function countMarkers(bytes: Buffer): number {
  let count = 0
  for (let at = bytes.indexOf(marker); at >= 0; at = bytes.indexOf(marker, at + 1)) count++
  return count
}

function assertCount(path: string, count: number, expected: number): void {
  if (count !== expected) throw new Error(`GET ${path} returned ${count} objects instead of ${expected}`)
}

export function assertObjects(path: string, content: Buffer, expected: number): void {
  assertCount(path, countMarkers(content), expected)
}

export async function list(client: Client, path: string, expected: number, accept?: string): Promise<void> {
  assertObjects(path, contentOf(await client.get(path, accept)), expected)
}

/** Both servers' continue tokens are a JSON object in base64 that begins with its version. */
const tokenStart = Buffer.from('{"v":"meta.k8s.io/v1"').toString('base64url')

function continueToken(page: Buffer): string | undefined {
  const at = page.indexOf(tokenStart)
  if (at < 0) return undefined
  // In protobuf, the token is preceded by its length, which is below 128, and followed by other fields.
  const isJson = page[at - 1] === '"'.charCodeAt(0)
  return page.toString('latin1', at, isJson ? page.indexOf('"', at) : at + (page[at - 1] as number))
}

/** `path` must end with "?" or "&". */
export async function listInPages(client: Client, path: string, expected: number, accept?: string): Promise<void> {
  let count = 0
  let token: string | undefined
  do {
    const page = contentOf(await client.get(`${path}limit=${pageSize}${token ? `&continue=${token}` : ''}`, accept))
    count += countMarkers(page)
    token = continueToken(page)
  } while (token)
  assertCount(path, count, expected)
}

let touches = 0

/** Changes one object. Real collections change between two lists, so a server must not gain by repeating its last response. */
export function touch(client: Client, path: string): Promise<unknown> {
  return client.write('PATCH', path, asMergePatch({ metadata: { annotations: { 'example.com/touched': String(touches++) } } }))
}

export interface CountingWatch {
  /** Resolves when the watch has delivered this many objects in total. */
  received(count: number): Promise<void>
  close(): void
}

async function countingWatch(client: Client, path: string, accept?: string): Promise<CountingWatch> {
  let count = 0
  let tail: Buffer = Buffer.alloc(0)
  let hasEnded = false
  let settle = (): void => undefined
  const onData = (chunk: Buffer): void => {
    const bytes = Buffer.concat([tail, chunk])
    count += countMarkers(bytes)
    tail = bytes.subarray(1 - marker.length)
    settle()
  }
  const onEnd = (): void => {
    hasEnded = true
    settle()
  }
  const close = await client.watch(path, { onData, onEnd }, accept)
  const received = (wanted: number): Promise<void> =>
    new Promise((resolve, reject) => {
      settle = () => {
        if (count >= wanted) resolve()
        else if (hasEnded) reject(new Error(`GET ${path} ended after ${count} of ${wanted} objects`))
      }
      settle()
    })
  return { received, close }
}

/** The query with which an informer gets its first objects and all later changes in one request. */
const watchList = 'allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan&sendInitialEvents=true&timeoutSeconds=400&watch=true'

/** Starts an informer, waits for its first objects, and stops it. */
export async function syncInformer(client: Client, path: string, expected: number, accept?: string): Promise<void> {
  const watch = await countingWatch(client, `${path}${watchList}`, accept)
  await watch.received(expected)
  watch.close()
}

/** Opens watches for the changes that follow, one for each selector. They end after the measurement. */
export async function watchChanges(scene: Scene, client: Client, selectors: readonly string[]): Promise<CountingWatch[]> {
  const { metadata } = await scene.admin.read<{ metadata: { resourceVersion: string } }>(`${pods}?limit=1`)
  const path = `/api/v1/pods?allowWatchBookmarks=true&resourceVersion=${metadata.resourceVersion}&watch=true`
  const watches: CountingWatch[] = []
  for (const selector of selectors) {
    const watch = await countingWatch(client, `${path}&fieldSelector=${encodeURIComponent(selector)}`)
    scene.after(watch.close)
    watches.push(watch)
  }
  return watches
}
