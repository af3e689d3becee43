/** Runs the `quorate` command of a step, on this machine or on a lab's host. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { shellWord } from '../../../src/base/shell-word.js'
import { scaled } from '../../../src/base/timeout-scale.js'
import type { Run } from '../../support/programs.js'
import type { Cluster } from './cluster.js'
import type { Step } from './step.js'

export interface Circumstances {
  /** Whether a fault or a partition lasts. */
  readonly hasFault: boolean
  readonly isHealthy: boolean
}

const preload = join(import.meta.dirname, 'wrong-clock.cjs')
const hostFiles = { snapshot: '/root/sequences.db', backup: '/root/sequences-backup.db', preload: '/root/wrong-clock.cjs' }

/** With `killAfterSeconds`, it returns the result of the second run. */
export async function runStep(cluster: Cluster, step: Step, circumstances: Circumstances): Promise<Run> {
  const { verb, target, clockHours, killAfterSeconds } = step
  const isOnHost = target !== '' && /-on$|^(unfence|test-backup)$/.test(verb)
  if (isOnHost) await copyFiles(cluster, step)
  const args = isOnHost ? hostArguments(cluster, step) : localArguments(cluster, step, circumstances)
  const clock = ['env', `NODE_OPTIONS=--require=${isOnHost ? hostFiles.preload : preload}`, `WRONG_CLOCK_HOURS=${clockHours}`]
  const runWith = (killer: readonly string[]): Promise<Run> => {
    const prefix = [...killer, ...(clockHours === 0 ? [] : clock)]
    if (!isOnHost) return cluster.run(['quorate', ...args], { prefix })
    return cluster.run(['quorate', 'ssh', target, '-c', cluster.name, '--', [...prefix, 'quorate', ...args].map(shellWord).join(' ')])
  }
  if (killAfterSeconds !== undefined)
    await runWith(['timeout', '--foreground', '--signal=KILL', String(scaled(killAfterSeconds * 1000) / 1000)])
  return runWith([])
}

/** Returns whether the file of a `save` or `save-on` step has a write. etcd stores its keys as they are. */
export async function backupHas(cluster: Cluster, { target }: Step, write: string): Promise<boolean> {
  if (target === '') return readFileSync(cluster.snapshot).includes(write)
  const { code, stderr } = await cluster.lab().host(target).exec(['grep', '-qaF', write, hostFiles.backup])
  if (code !== 0 && code !== 1) throw new Error(`Cannot read the backup on ${target}: ${stderr}`)
  return code === 0
}

async function copyFiles(cluster: Cluster, { verb, target, clockHours }: Step): Promise<void> {
  const host = cluster.lab().host(target)
  if ((await host.power()) !== 'on') return
  if (/^(restore|test)/.test(verb) && existsSync(cluster.snapshot)) await host.write(hostFiles.snapshot, readFileSync(cluster.snapshot))
  if (clockHours !== 0) await host.write(hostFiles.preload, readFileSync(preload))
}

function hostArguments({ shape }: Cluster, { verb, target, isForced }: Step): string[] {
  // A mistaken operator confirms the loss too, so only the command's own checks protect a cluster that serves.
  const lost = `--lost=${shape.members.filter((name) => name !== target).join(',')}`
  const special: Record<string, string[]> = {
    'save-on': ['snapshot', 'save', hostFiles.backup],
    'test-backup': ['snapshot', 'test', hostFiles.snapshot],
    'restore-on': ['snapshot', 'restore', hostFiles.snapshot, lost, ...(isForced ? ['--force'] : [])],
    'recover-on': ['recover', lost],
  }
  return ['etcd', ...(special[verb] ?? [verb])]
}

function localArguments(
  { name, snapshot }: Cluster,
  { text, verb, target, isForced }: Step,
  { hasFault, isHealthy }: Circumstances,
): string[] {
  const words = text.split(' ')
  const special: Record<string, string[]> = {
    up: ['up', name, ...(hasFault ? ['--wait=10s'] : [])],
    down: ['down', name],
    node: [...words, '-c', name, ...(target === 'add' && !isHealthy ? ['--wait=10s'] : [])],
    save: ['etcd', 'snapshot', 'save', snapshot, '-o', 'json', '-c', name],
    'test-backup': ['etcd', 'snapshot', 'test', snapshot],
    restore: ['etcd', 'snapshot', 'restore', snapshot, ...(isForced ? ['--force'] : []), '-c', name],
    recover: ['etcd', 'recover', '-c', name],
  }
  return special[verb] ?? [...words, '-c', name]
}
