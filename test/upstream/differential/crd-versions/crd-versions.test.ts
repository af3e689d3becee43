/**
 * Compares Quorate with kube-apiserver on seeded sequences of requests in mixed versions of a CRD. SEEDS sets the number of sequences,
 * and QUORATE names another bin/quorate.js. The records of both servers are written to .upstream/crd-versions/.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { command } from '../../../support/cluster.js'
import { upstreamOutput } from '../../../support/kubernetes/binaries.js'
import { type CommandOf, ControlPlane } from '../../../support/kubernetes/control-plane.js'
import { install, namespaces, untilActive } from './install.js'
import { record, type Server } from './record.js'
import { serveWebhooks } from './webhooks.js'

const seeds = Array.from({ length: Number(process.env['SEEDS'] ?? 10) }, (_, index) => index + 1)
const output = join(upstreamOutput, 'crd-versions')
const servers: Server[] = []
let kubernetes: Server
let quorate: Server

async function start(commandOf?: CommandOf): Promise<Server> {
  const server = { plane: new ControlPlane(commandOf), webhooks: await serveWebhooks() }
  servers.push(server)
  await server.plane.prepare()
  await server.plane.startApi(1)
  await install(server.plane, server.webhooks)
  return server
}

beforeAll(async () => {
  mkdirSync(output, { recursive: true })
  kubernetes = await start()
  quorate = await start((component) => [process.execPath, resolve(process.env['QUORATE'] ?? command), component])
})

afterAll(async () => {
  for (const { plane, webhooks } of servers) {
    await plane.close()
    webhooks.close()
  }
})

describe.each(namespaces)('%s', (namespace) => {
  beforeAll(async () => {
    for (const { plane } of servers) await untilActive(plane, namespace)
  })

  it.each(seeds)('seed %i has the same results as on Kubernetes', async (seed) => {
    const expected = await record(kubernetes, namespace, seed)
    const actual = await record(quorate, namespace, seed)
    writeFileSync(join(output, `${namespace}-${seed}.json`), JSON.stringify({ kubernetes: expected, quorate: actual }, null, 2))
    for (const [index, step] of expected.entries()) expect(actual[index], `step ${index}: ${JSON.stringify(step.request)}`).toEqual(step)
  })
})
