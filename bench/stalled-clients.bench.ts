/** The memory that 25 clients add to an API server when they request 30 MiB of ConfigMaps and read nothing. */
import { once } from 'node:events'
import { connect } from 'node:http2'
import { get } from 'node:https'
import { WebSocket } from 'ws'
import { adminToken } from '../test/support/kubernetes/control-plane.js'
import { clock, figure, rssMiB } from './processes.js'
import { record } from './results/record.js'
import { namespace, type ServedApi, withServedApi } from './served-api.js'

const clients = 25
const path = `${namespace}/configmaps`
const json = 'application/json'
const protobuf = 'application/vnd.kubernetes.protobuf'
const table = 'application/json;as=Table;v=v1;g=meta.k8s.io'
const initialEvents = 'watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true'

/** Sends a request and stops reading after the response's headers. Returns a function that disconnects. */
type Stall = (url: URL, headers: Record<string, string>) => Promise<() => void>

const http1: Stall = async (url, headers) => {
  const request = get(url, { headers, agent: false, rejectUnauthorized: false }).on('error', () => undefined)
  await once(request, 'response')
  return () => request.destroy()
}

const http2: Stall = async (url, headers) => {
  const session = connect(url.origin, { rejectUnauthorized: false }).on('error', () => undefined)
  const stream = session.request({ ':path': url.pathname + url.search, ...headers }).on('error', () => undefined)
  await once(stream, 'response')
  return () => session.destroy()
}

const webSocket: Stall = async (url, headers) => {
  const socket = new WebSocket(url.href.replace('https:', 'wss:'), { headers, rejectUnauthorized: false }).on('error', () => undefined)
  await once(socket, 'open')
  socket.pause()
  return () => socket.terminate()
}

const cases: readonly [name: string, stall: Stall, query: string, accept: string][] = [
  ['watch, HTTP/1.1, JSON', http1, initialEvents, json],
  ['watch, HTTP/2, protobuf', http2, 'watch=1&resourceVersion=0', protobuf],
  ['watch, WebSocket, Table', webSocket, 'watch=1&includeObject=Object', table],
  ['list, HTTP/1.1, JSON', http1, '', json],
  ['list, HTTP/2, Table', http2, 'includeObject=Object', table],
]

async function measure(api: ServedApi, [name, stall, query, accept]: (typeof cases)[number]): Promise<void> {
  await api.caller.request('GET', `${path}?limit=1`)
  const beforeMiB = rssMiB(api.pid)
  const disconnects: (() => void)[] = []
  for (let i = 0; i < clients; i++) {
    // Each client has a selector of its own, so that the server cannot share one response among them.
    const url = new URL(`${api.url}${path}?labelSelector=client!%3D${i}&${query}`)
    disconnects.push(await stall(url, { accept, authorization: `Bearer ${adminToken}` }))
  }
  await clock.sleep(2_000)
  await api.caller.request('GET', `${path}?limit=1`)
  const addedMiB = rssMiB(api.pid) - beforeMiB
  figure(`stalled ${name}`, addedMiB, 'MiB')
  record(name, [addedMiB], 'MiB', 'Added memory')
  for (const disconnect of disconnects) disconnect()
}

void withServedApi(async (first) => {
  let api = first
  const data = { text: 'x'.repeat(100 * 1024) }
  for (let i = 0; i < 300; i++) await api.caller.request('POST', path, JSON.stringify({ metadata: { name: `map-${i}` }, data }))
  for (const each of cases) {
    api = await api.restart()
    await measure(api, each)
  }
})
