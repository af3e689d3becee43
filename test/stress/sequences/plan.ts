/** Turns a seed into the steps of a sequence. It never reads the cluster, so a step can meet a state in which it must be rejected. */
import { type Random, seededRandom, shuffled } from '../../../src/base/random.js'
import { mistakes, withAnyClock } from './plan-mistakes.js'
import type { Shape } from './shape.js'

/** Returns at least `length` steps, not counting waits. Steps that belong together can exceed that number. */
export function plan(shape: Shape, seed: number, length: number): string[] {
  const planner = new Planner(shape, seededRandom(seed))
  const steps: string[] = []
  while (steps.filter((step) => !step.startsWith('wait')).length < length)
    for (const step of planner.next()) {
      planner.assume(step)
      steps.push(step)
    }
  return steps
}

type Choice = readonly [weight: number, isPossible: boolean, steps: () => string[]]

class Planner {
  readonly #shape: Shape
  readonly #random: Random
  readonly #targets: Set<string>
  readonly #inactive = new Set<string>()
  readonly #faults = new Set<string>()
  #isUntouched = true
  #hasSnapshot = false
  #isResized = false

  constructor(shape: Shape, random: Random) {
    this.#shape = shape
    this.#random = random
    this.#targets = new Set([...shape.controlPlanes, ...shape.members, ...shape.workers, ...(shape.isLab ? [] : ['lb'])])
  }

  next(): string[] {
    const choices = [...this.#commands(), ...this.#grayFaults()].filter(([, isPossible]) => isPossible)
    return this.#pick(choices.flatMap(([weight, , steps]) => Array.from({ length: weight }, () => steps)))()
  }

  /** Updates the expected state of the cluster. */
  assume(step: string): void {
    const [verb = '', target = '', removed = ''] = step.split(' ')
    if (['kill', 'stop', 'pause'].includes(verb) && this.#targets.has(target)) this.#inactive.add(target)
    if (verb === 'start') this.#inactive.delete(target)
    if (['up', 'restore', 'doctor', 'repair'].includes(verb)) this.#inactive.clear()
    if (['partition', 'drop-in', 'drop-out', 'starve', 'fill-disk', 'slow-writes', 'nospace'].includes(verb)) this.#faults.add(verb)
    if (verb === 'heal') this.#faults.delete('partition')
    if (verb === 'repair') this.#faults.clear()
    if (verb === 'node') {
      this.#isResized = true
      this.#targets.delete(removed)
      this.#inactive.delete(removed)
    }
    if (verb === 'save') this.#hasSnapshot = true
    else this.#isUntouched = verb === 'repair'
  }

  #commands(): Choice[] {
    const { kind, isLab, isExternal, controlPlanes, members, workers } = this.#shape
    const active = this.#active([...this.#targets])
    const servers = this.#active(controlPlanes)
    const components = ['kube-apiserver', 'kube-scheduler', ...(isExternal ? [] : ['etcd']), ...(isLab ? ['kubelet'] : [])]
    const removable = [...workers, ...(kind === 'stacked' ? [] : controlPlanes)]
    // With a fault or without an API, these commands would spend minutes on waiting for the cluster.
    const isFaultless = this.#faults.size === 0
    const canResize = isFaultless && !this.#isResized && this.#inactive.size <= 1
    return [
      [8, active.length > 0, () => [`${this.#pick(['kill', 'kill', 'stop', 'pause', 'pause'])} ${this.#pick(active)}`, ...this.#gap()]],
      [5, this.#inactive.size > 0, () => [`${this.#pick(['start', 'start', 'kill'])} ${this.#pick([...this.#inactive])}`, ...this.#gap()]],
      [2, servers.length > 0, () => [`kill ${this.#pick(components)}/${this.#pick(servers)}`]],
      [2, true, () => ['down', 'up']],
      [1, !this.#isUntouched, () => ['up']],
      [2, !this.#isUntouched, () => ['doctor']],
      [3, !this.#hasSnapshot, () => ['save']],
      [8, this.#hasSnapshot && isFaultless, () => ['restore']],
      [1, canResize, () => ['node add']],
      [2, canResize, () => [`node remove ${this.#pick(removable)}`]],
      [1, isFaultless && this.#active(members).length === members.length, () => ['recover']],
      [this.#isUntouched ? 10 : 1, !this.#isResized, () => this.#lostQuorum()],
      [this.#isUntouched ? 40 : 4, !this.#isResized, () => this.#mistake()],
    ]
  }

  #grayFaults(): Choice[] {
    const { isLab, members } = this.#shape
    const active = this.#active(members)
    const isNew = (fault: string): boolean => !this.#faults.has(fault) && active.length >= 2
    // A wrong holder of the virtual IP counts only if it lasts.
    const wait = isLab ? 'wait 15' : 'wait 3'
    return [
      [2, isNew('slow-writes'), () => ['slow-writes', wait]],
      [2, isNew('nospace'), () => ['nospace', wait]],
      [2, isNew('starve'), () => [`starve ${this.#pick(active)}`, 'wait 3']],
      [2, isNew('fill-disk'), () => [isLab ? `fill-disk ${this.#pick(active)}` : 'fill-disk', wait]],
      [3, isLab && isNew('partition'), () => [`partition ${this.#pick(active)}`, 'wait 5']],
      [3, this.#faults.has('partition'), () => ['heal']],
      [3, isLab && isNew('drop-in'), () => [`drop-in ${this.#pick(active)}`, wait]],
      [2, isLab && isNew('drop-out'), () => [`drop-out ${this.#pick(active)}`, wait]],
    ]
  }

  /** The survivor stays reachable until the old members have rejoined, because nothing else can tell them that they were replaced. */
  #lostQuorum(): string[] {
    const [survivor, ...lost] = shuffled(this.#shape.members, this.#random)
    const way = this.#pick(this.#shape.isLab ? ['recover', `recover-on ${survivor}`, `restore-on ${survivor}`] : ['recover'])
    const starts = [...lost.map((name) => `start ${name}`), this.#shape.isLab ? 'wait 15' : 'wait 4']
    const returns = way === 'recover' ? starts : [...starts, `save-on ${lost[0]}`, `unfence ${lost[0]}`]
    return [
      ...(this.#isUntouched ? [] : ['repair']),
      ...(way.startsWith('restore') ? ['save'] : []),
      ...lost.map((name) => `${this.#pick(['kill', 'kill', 'stop', 'pause'])} ${name}`),
      ...this.#pick([[], [], [`kill ${survivor}`, `start ${survivor}`]]),
      withAnyClock(way, (items) => this.#pick(items)),
      ...this.#pick([starts, returns, ['up'], []]),
      'repair',
    ]
  }

  #mistake(): string[] {
    const stories = mistakes(this.#shape, shuffled(this.#shape.members, this.#random), (items) => this.#pick(items))
    return [...(this.#isUntouched ? [] : ['repair']), ...this.#pick(stories), 'repair']
  }

  #active(names: readonly string[]): string[] {
    return names.filter((name) => this.#targets.has(name) && !this.#inactive.has(name))
  }

  #gap(): string[] {
    return this.#pick([[], [], ['wait 2']])
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random.next() * items.length)] as T
  }
}
