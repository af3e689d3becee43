/** Builds common situations for tests, and describes their outcomes. */
import { damage, partition, powerOff, powerOn, reinstall } from './events.js'
import { Shell, type ShellOptions } from './shell.js'
import { World, type WorldOptions } from './world.js'

/** Starts with a saved "backup", and one write after it. A host is one letter. */
export async function situation(options?: WorldOptions) {
  const world = new World(options)
  const each = (apply) => (names: string) => {
    for (const name of names) apply(world, world.host(name))
    world.settle()
  }
  const on = (name: string, shell?: ShellOptions): Shell => new Shell(world, world.host(name), shell)
  const [off, boot] = [each(powerOff), each(powerOn)]
  const split = (names: string) => each(() => partition(world, names))('a')
  world.write()
  await on('a').save('backup')
  world.write()
  return {
    world,
    on,
    off,
    boot,
    damage: each(damage),
    reinstall: each(reinstall),
    partition: split,
    state: (name: string) => world.host(name).disk.state,
    /** Returns the hosts of the members that accept writes, after the API servers have caught up. */
    serving(): string {
      world.settle()
      return world.serving().map(({ name }) => name).toSorted().join('')
    },
    /** Recovers c while a and b are off. */
    async recoverOnC({ othersReturn = true } = {}): Promise<void> {
      off('ab')
      await on('c').recover()
      boot(othersReturn ? 'ab' : '')
      world.write()
    },
    /** Leaves a as the only running member, without a write that b and c have. */
    leaveABehind(): void {
      split('a')
      world.write()
      off('bc')
      split('')
    },
    async rejoin(names: string, endpoints: string): Promise<void> {
      for (const name of names) await on(name, { endpoints }).rejoin()
      world.settle()
    },
    /** Runs a command until it is about to make a change. */
    interrupt(name: string, change: string, run: (shell: Shell) => Promise<unknown>, shell?: ShellOptions): Promise<void> {
      return new Promise((reached, failed) => {
        const gate = async (next: string) => (next === change ? new Promise<void>(() => reached()) : undefined)
        run(on(name, { ...shell, gate })).then(() => failed(new Error(`the command made no change named "${change}"`)), failed)
      })
    },
    raise(name: string, alarm: string, member: string = name): void {
      world.commit(world.host(name), ({ alarms }) => ({ alarms: [...alarms, { alarm, memberId: world.host(member).disk.memberId }] }))
    },
    /** Makes the client of a member behave differently in one shell. */
    patch(shell: Shell, name: string, methods: (client) => object): Shell {
      const { io } = shell.survey
      const { member } = io
      io.member = (url) => (url === world.host(name).url ? { ...member(url), ...methods(member(url)) } : member(url))
      return shell
    },
  }
}

export const url = (name: string): string => `https://${name}:2379`
export const urls = (names: string): string[] => names.split('').map(url)
