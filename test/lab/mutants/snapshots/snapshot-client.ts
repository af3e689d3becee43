/** Answers the doctor's list, get and log requests from a snapshot. */
import { requestInfo } from '../../../../src/apiserver/request-info.js'
import { selectorOf } from '../../../../src/doctor/files/export-client.js'
import type { Client } from '../../../../src/client/client.js'
import type { Reply } from '../../../../src/doctor/reads/reply.js'
import { clientOver } from '../../../../src/doctor/bundle/replies.js'
import { logPath, type Snapshot } from './snapshot.js'

const notFound: Reply = { status: 404, json: { kind: 'Status', status: 'Failure', reason: 'NotFound', code: 404, message: 'not found' } }

/** Returns a client that ignores page limits, and returns objects when it is asked for a Table. */
export function snapshotClient({ objects, texts }: Snapshot): Client {
  return clientOver(async ({ method, path, headers }) => {
    const { pathname, searchParams: query } = new URL(path, 'https://snapshot.invalid')
    const text = texts[path] ?? texts[pathname]
    const { isResource, verb, group, resource, namespace, name, subresource } = requestInfo(method, pathname, query)
    if (!isResource) return text === undefined ? notFound : { status: 200, ...(text[0] === '{' ? { json: JSON.parse(text) } : { text }) }
    if (subresource === 'log') {
      const log = texts[logPath(namespace, name, query.get('container') ?? '', query.get('previous') === 'true')]
      return { status: 200, text: windowOf(log ?? '', query) }
    }
    const items = objects[`${group}/${resource}`]
      ?.filter((each) => (!namespace || (each.metadata.namespace ?? namespace) === namespace) && selectorOf(query)(each))
      .map((each) => (headers?.accept?.includes('PartialObjectMetadata') ? { metadata: each.metadata } : each))
    const found = verb === 'list' ? items && { metadata: {}, items } : items?.find(({ metadata }) => metadata.name === name)
    return found && !subresource ? { status: 200, json: { ...found } } : notFound
  })
}

function windowOf(log: string, query: URLSearchParams): string {
  const sinceMs = Date.parse(query.get('sinceTime') ?? '') || 0
  return (log.match(/.+\n?/g) ?? [])
    .filter((line) => Date.parse(line.split(' ')[0] ?? '') >= sinceMs)
    .slice(-Number(query.get('tailLines')))
    .map((line) => (query.get('timestamps') === 'true' ? line : line.replace(/^\S+ /, '')))
    .join('')
    .slice(0, Number(query.get('limitBytes')) || undefined)
}
