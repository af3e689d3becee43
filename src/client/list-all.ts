import type { KubeObject } from '../api/object.js'
import { StatusError } from '../api/status.js'
import type { ListOptions, ListResult, ResourceClient } from './client.js'

const pageSize = 500

/**
 * Lists all objects in pages, as of one resource version. If a continue token expires on the way, it starts again with a single unpaged
 * request, as client-go's pager does: paging again could expire again.
 */
export async function listAll<T extends KubeObject>(
  resource: Pick<ResourceClient<T>, 'list'>,
  options: Omit<ListOptions, 'limit' | 'continue'>,
): Promise<ListResult<T>> {
  const items: T[] = []
  let next: string | undefined
  try {
    for (;;) {
      const page = await resource.list({ ...options, limit: pageSize, ...(next ? { continue: next } : {}) })
      for (const item of page.items) items.push(item)
      next = page.continue
      if (!next) return { items, resourceVersion: page.resourceVersion }
    }
  } catch (error) {
    if (next && error instanceof StatusError && error.code === 410) return resource.list(options)
    throw error
  }
}
