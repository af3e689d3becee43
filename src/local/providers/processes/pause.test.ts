import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { realClock } from '../../../base/real-clock.js'
import type { LocalContext } from '../../context.js'
import { thisPlatform } from '../../home/platform.js'
import { listClusters } from '../../list.js'
import { createCluster } from './create.js'
import { deleteCluster } from './delete.js'
import { down } from './down.js'
import { fleetFiles } from './fleet-nodes.js'
import { addNodes, removeNode } from './node-change.js'
import { pauseTarget, resumeTarget } from './pause.js'
import { killTarget, startTarget } from './power.js'
import type { ProcessCluster } from './process-cluster.js'
import { processNames } from './process-specs.js'

describe.skipIf(process.platform === 'win32')('pausing', () => {
  let context: LocalContext
  let cluster: ProcessCluster
  /** Starts a placeholder for each process. */
  const run = (...names: string[]): void => {
    for (const name of names) cluster.processes.start({ name, command: 'sleep', args: ['600'] })
  }
  const simulated = (): string[] => {
    const { nodes } = JSON.parse(readFileSync(fleetFiles(cluster.paths).nodes, 'utf8')) as { nodes: { name: string; stopped?: true }[] }
    return nodes.map(({ name, stopped }) => (stopped ? `${name} off` : name))
  }
  beforeEach(async () => {
    const home = mkdtempSync(join(tmpdir(), 'quorate-pause-'))
    const launcher = { node: 'node', entry: 'quorate.js' }
    context = { home, platform: thisPlatform(), clock: realClock(), launcher, kubeconfigVariable: undefined }
    const size = { controlPlanes: 1, workers: 2, runtime: 'sim', store: 'embedded' } as const
    cluster = await createCluster(context, { name: 'dev', ...size, apiPort: 0, portBlock: 20_000, kubeconfig: undefined })
  })
  afterEach(async () => {
    await deleteCluster(context, 'dev')
    rmSync(context.home, { recursive: true })
  })

  it('removes no node from a running cluster whose load balancer is stopped', async () => {
    run('cp-1')
    await expect(removeNode(context, 'dev', 'worker-1')).rejects.toThrow('needs the load balancer')
    await down(context, 'dev')
    await removeNode(context, 'dev', 'worker-1')
    expect(simulated()).toEqual(['worker-2'])
  })

  it('takes a worker out of the fleet until it resumes, and does not change cluster.json', async () => {
    run('fleet')
    const state = readFileSync(cluster.paths.state, 'utf8')
    await pauseTarget(context, 'dev', 'worker-1')
    expect(await pauseTarget(context, 'dev', 'worker-1')).toBe('worker-1 is already paused.')
    expect(simulated()).toEqual(['worker-2'])
    expect(readFileSync(cluster.paths.state, 'utf8')).toBe(state)
    expect(await resumeTarget(context, 'dev', 'worker-1')).toBe('Resumed worker-1.')
    expect(await resumeTarget(context, 'dev', 'worker-1')).toBe('worker-1 is not paused.')
    expect(simulated()).toEqual(['worker-1', 'worker-2'])
  })

  it.each([
    ['kill', () => killTarget(context, 'dev', 'worker-1'), ['worker-1 off', 'worker-2']],
    ['start', () => startTarget(context, 'dev', 'worker-1'), ['worker-1', 'worker-2']],
    ['down', () => down(context, 'dev'), ['worker-1', 'worker-2']],
    [
      'node remove',
      () => removeNode(context, 'dev', 'worker-1').then(() => addNodes(context, 'dev', { role: 'worker', count: 1, waitMs: 0 })),
      ['worker-2', 'worker-1'],
    ],
  ])('of a worker ends with %s', async (_, command, expected) => {
    run('fleet')
    await pauseTarget(context, 'dev', 'worker-1')
    await command()
    expect(simulated()).toEqual(expected)
  })

  it('of the fleet keeps a worker from being reported as started', async () => {
    run('fleet')
    await pauseTarget(context, 'dev', 'fleet')
    expect(await startTarget(context, 'dev', 'worker-1')).toContain('Run `quorate start fleet -c dev`')

    await startTarget(context, 'dev', 'fleet')
    expect(await startTarget(context, 'dev', 'worker-1')).toBe('worker-1 is already running.')
  })

  it('degrades the cluster, and fails the commands that would wait for the process', async () => {
    run(...processNames(cluster.state))
    await pauseTarget(context, 'dev', 'cp-1')
    expect(await listClusters(context)).toMatchObject([{ state: 'Degraded' }])
    await expect(killTarget(context, 'dev', 'kube-scheduler/cp-1')).rejects.toThrow('cp-1 is paused')
    await expect(removeNode(context, 'dev', 'worker-1')).rejects.toThrow('cp-1 is paused')
    expect(await startTarget(context, 'dev', 'cp-1')).toBe('Resumed cp-1, which was paused.')
    expect(await listClusters(context)).toMatchObject([{ state: 'Running' }])
  })

  it('is rejected for a component, for a target that is not running, and on Windows', async () => {
    await expect(pauseTarget(context, 'dev', 'kube-scheduler/cp-1')).rejects.toMatchObject({ code: 'BadUsage' })
    await expect(pauseTarget(context, 'dev', 'cp-1')).rejects.toThrow('cp-1 is not running')
    await expect(resumeTarget(context, 'dev', 'worker-1')).rejects.toThrow('fleet is not running')
    const windows: LocalContext = { ...context, platform: { ...context.platform, os: 'win32' } }
    await expect(pauseTarget(windows, 'dev', 'cp-1')).rejects.toMatchObject({ code: 'NotSupported' })
  })
})
