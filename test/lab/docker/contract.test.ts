/** Runs the contract of local clusters on a lab whose hosts are Docker containers. */
import { afterAll, beforeAll, describe } from 'vitest'
import { clusterContract } from '../../../src/local/cluster.contract.js'
import { startEngine, type TestEngine, whyNoEngine } from '../../support/engine/engine.js'

const why = whyNoEngine('docker')
const timeoutMs = 900_000

describe.skipIf(why !== undefined)(`a lab (skipped: ${why ?? 'no'})`, () => {
  let engine: TestEngine
  beforeAll(async () => {
    engine = await startEngine('docker')
    // The contract resets stubbed variables, after which the commands would go to this machine's own engine.
    Object.assign(process.env, engine.env, { DOCKER_CONTEXT: '' })
  }, timeoutMs)
  afterAll(() => engine?.close(), timeoutMs)
  clusterContract('docker', { runtime: 'hosts', driver: 'docker' })
  clusterContract('compact nodes in docker', { runtime: 'hosts', driver: 'docker', layout: { settings: { compact: true } } })
})
