/** Plays one seeded history of failures, repairs and mistakes, and throws a Violation with its steps if a guarantee does not hold. */
import { messageOf, QuorateError } from '../../../../base/errors.js'
import { reinstatementKey, type Replacement } from '../../../../storage/etcd/fence/records.js'
import { changeMembers } from '../../operations.js'
import { closeEtcdPorts, damage, partition, powerOff, powerOn, reinstall, restoreWithEtcdctl, returnDisk, uninstall, wipe } from './events.js'
import { Guarantees, Violation } from './guarantees.js'
import { type Host, production, viewOfMember } from './host.js'
import type { Gate } from './members.js'
import { Shell } from './shell.js'
import { World } from './world.js'

const steps = 9
const dayMs = 86_400_000

export interface HistoryOptions {
  /** Changes the shell before each command, to plant a fault. */
  readonly tamper?: (shell: Shell) => void
  /** Counts the outcomes, such as "restore ClusterAlive". */
  readonly outcomes?: Map<string, number>
}

export async function playHistory(seed: number, options: HistoryOptions = {}): Promise<void> {
  const history = new History(seed, options)
  try {
    await history.play()
  } catch (error) {
    error.message = `${error.message}\nSeed ${seed}: ${history.log.join('; ')}`
    throw error
  }
}

class History {
  readonly log: string[] = []
  readonly world: World
  readonly guarantees: Guarantees
  readonly #backups: string[] = []

  constructor(
    seed: number,
    readonly options: HistoryOptions,
  ) {
    const members = ['abc', 'abc', 'abc', 'abc', 'ab', 'abcde'][seed % 6]
    this.world = new World({ seed, members, isExternal: seed % 5 === 0 })
    this.guarantees = new Guarantees(this.world)
    this.log.push(`${this.world.isExternal ? 'external' : 'stacked'} on ${members}`)
  }

  async play(): Promise<void> {
    await this.#save(this.world.hosts[0])
    const plays = [
      [6, () => this.#loseQuorum()],
      [3, () => this.#event('off', powerOff)],
      [3, () => this.#bootAll()],
      [1, () => this.#event('reboot', powerOn)],
      [2, () => this.#event('damage', damage)],
      [1, () => this.#event('wipe', wipe)],
      [1, () => this.#event('return the disk of', returnDisk)],
      [1, () => this.#event('wrong clock on', (_, host) => (host.clockOffsetMs = this.#pick([-400, -1, 1, 400]) * dayMs))],
      [3, () => this.#partition(this.#pick(['a', 'b', 'c', 'ab', 'bc', 'cx', 'ax', 'cd']))],
      [3, () => this.#partition('')],
      [2, () => this.#firewall()],
      [3, () => this.#etcdctl(this.#anyHost())],
      [2, () => this.#save(this.#anyHost())],
      [5, () => this.#restore(this.#anyHost(), this.#chance(0.5))],
      [4, () => this.#recover(this.#anyHost())],
      [5, () => this.#rejoin(this.#anyHost())],
      [3, () => this.#unfence(this.#chance(0.8) ? this.#fencedHost() : this.#anyHost(), this.#chance(0.4))],
      [2, () => this.#replaceHosts()],
      [2, () => this.#reset(this.#anyHost())],
      [3, () => this.#testBackup()],
    ].flatMap(([weight, play]) => Array(weight).fill(play))
    for (let step = 0; step < steps; step++) {
      this.world.errorsLeft = this.#chance(0.2) ? 2 : 0
      if (this.world.errorsLeft > 0) this.log.push('with errors')
      await this.#pick(plays)()
    }
    this.world.errorsLeft = 0
    await this.#finish()
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.world.random.next() * items.length)]
  }

  #chance(share: number): boolean {
    return this.world.random.next() < share
  }

  #anyHost(): Host | undefined {
    return this.#pick(this.world.hosts.filter(({ isOn, isSetUp }) => isOn && isSetUp))
  }

  #fencedHost(): Host | undefined {
    return this.#pick(this.world.hosts.filter((host) => host.hasLeader && viewOfMember(host)?.replacement?.clusterId === host.disk.state.raft.id))
  }

  #settle(): void {
    this.world.settle()
    this.guarantees.afterStep()
    this.world.write()
  }

  #event(name: string, apply: (world: World, host: Host) => unknown, host: Host | undefined = this.#anyHost()): void {
    if (!host) return
    this.log.push(`${name} ${host.name}`)
    apply(this.world, host)
    this.#settle()
  }

  #partition(names: string): void {
    this.log.push(names ? `partition ${names}` : 'heal')
    partition(this.world, names)
    this.#settle()
  }

  /** The host's operator sees no quorum, and can wrongly name the others as lost. */
  async #firewall(): Promise<void> {
    const host = this.#anyHost()
    this.#event('firewall on', closeEtcdPorts, host)
    if (this.#chance(0.7)) await (this.#chance(0.5) ? this.#recover(host) : this.#restore(host, false))
  }

  #etcdctl(host: Host | undefined): void {
    const file = this.#pick(this.#backups)
    if (!host || !file) return
    this.#event(`etcdctl restore ${file} on`, (world) => {
      restoreWithEtcdctl(world, host, file)
      this.guarantees.restoredWithoutChoice(host)
    }, host)
  }

  /** An operator usually names the hosts that are really down, but can also name none, or all that do not respond. */
  #namedAsLost(host: Host): string[] {
    const isNamed = this.#pick([(each: Host) => !each.hasLeader, (each: Host) => !each.hasLeader, () => false, (each: Host) => !this.world.reach(host, each.url)])
    return this.world.hosts.filter((each) => each !== host && isNamed(each)).map(({ name }) => name)
  }

  #bootAll(): void {
    for (const host of this.world.hosts) if (host.isSetUp && !(host.isOn && host.isStarted)) this.#event('on', powerOn, host)
  }

  async #loseQuorum(): Promise<void> {
    const survivor = this.#anyHost()
    for (const host of this.world.hosts) if (host !== survivor && host.isOn && host.isSetUp) this.#event('off', powerOff, host)
    const commands = [() => this.#recover(survivor), () => this.#restore(survivor, false), async () => this.#etcdctl(survivor)]
    await this.#pick(commands)()
    if (this.#chance(0.6)) this.#bootAll()
  }

  /** Runs a command, which can be interrupted before any of its changes. Returns its result, or undefined if it has none. */
  async #run<T>(name: string, host: Host | undefined, run: (shell: Shell) => Promise<T>, { endpoints, gate } = {}) {
    if (!host) return undefined
    this.log.push(`${name} on ${host.name}${endpoints ? ` at ${endpoints}` : ''}`)
    const assertKept = this.guarantees.beforeCommand()
    let changesLeft = this.#chance(0.15) ? this.#pick([0, 1, 2, 3, 4, 5]) : Number.POSITIVE_INFINITY
    let interrupt: () => void
    const interrupted = new Promise<[string]>((resolve) => (interrupt = () => resolve(['interrupted'])))
    const gates: Gate = async (change) => {
      if (changesLeft-- > 0) return gate?.(change)
      interrupt()
      await new Promise(() => undefined)
    }
    const shell = new Shell(this.world, host, { endpoints, gate: gates })
    this.options.tamper?.(shell)
    const finished = run(shell).then(
      (result) => [result?.lifted === false ? 'needless' : 'done', result],
      (error) => (error instanceof QuorateError || messageOf(error).startsWith('etcdserver') ? [error.code ?? 'rejected'] : Promise.reject(error)),
    )
    const [outcome, result] = await Promise.race([finished, interrupted])
    this.log.push(`${this.log.pop()}: ${outcome}`)
    const key = `${name.split(' ')[0]} ${outcome}`
    this.options.outcomes?.set(key, (this.options.outcomes.get(key) ?? 0) + 1)
    assertKept()
    return { outcome, result: result as T }
  }

  async #takeOver(name: string, host: Host | undefined, isForced: boolean, run: (shell: Shell, lost: string[]) => Promise<unknown>, file?: string): Promise<void> {
    if (!host) return
    const lost = this.#namedAsLost(host)
    const before = host.disk?.state.raft
    const data = [this.world.snapshots.get(file) ?? [], host.disk && !host.disk.isDamaged ? host.disk.state : []].flat()
    let created
    const gate = async (change: string): Promise<void> => {
      // A failed host can return while the data is unpacked.
      if (change === 'stage' && this.#chance(0.1)) this.#bootAll()
      else if (change === 'stop') created ??= this.guarantees.beforeTakeover(host, { force: isForced, lost, data })
    }
    await this.#run(`${name} --lost=${lost.join('')}`, host, (shell) => run(shell, lost), { gate })
    if (host.disk && host.disk.state.raft !== before) created?.(host.disk.state.raft)
    this.#settle()
  }

  #restore(host: Host | undefined, force: boolean): Promise<void> {
    const file = this.#pick(this.#backups)
    if (!file) return Promise.resolve()
    return this.#takeOver(`restore ${file}${force ? ' --force' : ''}`, host, force, (shell, lost) => shell.restore(file, { force, lost }), file)
  }

  #recover(host: Host | undefined): Promise<void> {
    return this.#takeOver('recover', host, false, async (shell, lost) => {
      const hasErrors = this.world.errorsLeft > 0
      const isListed = ({ url }: Host): boolean => host.disk?.state.members.some(({ clientUrls }) => clientUrls.includes(url))
      const isInSight = (each: Host): boolean => each === host || (isListed(each) && this.world.reach(host, each.url) !== undefined)
      const readable = this.world.hosts.filter((each) => each.disk && !each.disk.isDamaged && isInSight(each))
      const survivors = readable.map(({ disk }) => disk.state)
      const { resumed } = await shell.recover({ lost })
      const { writes } = this.world.snapshots.get(`/staging/${host.name}/survivor.db`) ?? {}
      const { raft } = this.world.snapshots.get(`/staging/${host.name}/survivor.db`) ?? {}
      if (!resumed && !hasErrors && survivors.some((state) => state.raft === raft && state.writes.length > writes.length))
        throw new Violation('a recovery did not use the most recent survivor')
    })
  }

  async #save(host: Host | undefined): Promise<void> {
    const file = `backup${this.#backups.length}`
    const hasErrors = this.world.errorsLeft > 0
    const { outcome } = (await this.#run('save', host, (shell) => shell.save(file))) ?? {}
    if (outcome !== 'done') return
    const { raft, kubernetesUid, records } = this.world.snapshots.get(file)
    const listed = [host, ...(host.disk?.state.members ?? []).flatMap(({ name }) => this.world.host(name) ?? [])]
    // Without a quorum, a cluster cannot store its fence. The command can then know of it only from a successor that responds.
    const isKnown = ({ successorId }: Replacement): boolean =>
      records.replacement?.successorId === successorId ||
      (!hasErrors && listed.some((each) => this.world.reach(host, each.url)?.disk.state.raft.id === successorId))
    const isFenced = this.world.apiServers().some(({ state }) => state.clusterId === raft.id && state.replacement && isKnown(state.replacement))
    const isServed = this.world.serving().some(({ disk }) => disk.state.raft === raft)
    if (isFenced && !isServed && kubernetesUid === production) throw new Violation('a backup saved a fenced cluster')
    if (kubernetesUid === production) this.#backups.push(file)
  }

  async #rejoin(host: Host | undefined, endpoints = this.#chance(0.6) ? this.#pick(this.world.serving())?.name : undefined): Promise<void> {
    if (!host) return
    const target = endpoints && this.world.host(endpoints).disk.state.raft
    const gate = async (): Promise<void> => target && this.guarantees.joined(target, host)
    const assertServing = endpoints === undefined ? this.guarantees.beforeHarmlessCommand(host) : undefined
    const { outcome } = await this.#run('rejoin', host, (shell) => shell.rejoin(), { endpoints, gate })
    this.#settle()
    if (outcome !== 'interrupted') assertServing?.()
  }

  async #unfence(host: Host | undefined, force: boolean): Promise<string | undefined> {
    if (!host) return undefined
    let overlaps = false
    const gate = async (change: string): Promise<void> => {
      const { raft, records } = host.disk.state
      const isSuccessor = (each: Host): boolean => each.reaches(host) && each.disk.state.kubernetesUid === production && each.disk.state.raft.id === records.replacement?.successorId
      this.guarantees.chosen(raft)
      overlaps ||= change === reinstatementKey && !force && this.world.serving().some(isSuccessor)
    }
    const { outcome } = await this.#run(`unfence${force ? ' --force' : ''}`, host, (shell) => shell.unfence({ force }), { gate })
    if (overlaps) throw new Violation('a fence was lifted while the successor was serving')
    this.#settle()
    return outcome
  }

  /** Lets spare hosts join a serving cluster in place of the hosts that it lacks. */
  async #replaceHosts(): Promise<void> {
    const member = this.#pick(this.world.serving())
    if (!member) return
    for (const host of this.world.hosts.filter(({ isSetUp }) => !isSetUp)) await this.#rejoin(host, member.name)
    const lost = member.disk.state.members.find(({ name }) => name && !this.world.host(name).hasLeader)
    if (lost) await this.#run(`remove ${lost.name}`, member, ({ survey }) => changeMembers(survey, (members) => members.remove(lost.id)))
    this.#settle()
  }

  /** Runs `reset --force`. No later command reads the data that it sets aside. */
  async #reset(host: Host | undefined): Promise<void> {
    const { outcome, result } = (await this.#run<{ deletes: boolean }>('reset', host, (shell) => shell.reset())) ?? {}
    if (outcome !== 'done') return
    if (result.deletes) this.guarantees.assertKeptElsewhere(host)
    uninstall(this.world, host)
    this.#settle()
  }

  /** Resets any host, with or without removing its member, creates a separate cluster there, and restores a backup into it. */
  async #testBackup(): Promise<void> {
    const host = this.#pick(this.world.hosts)
    if (host.isOn && host.isSetUp && this.#chance(0.7)) await this.#reset(host)
    this.#event('reinstall', reinstall, host)
    await this.#restore(host, true)
  }

  /** A fence must never be a dead end: once all hosts are back, a fenced cluster with a quorum serves after one command for each rival. */
  async #finish(): Promise<void> {
    this.#partition('')
    this.#bootAll()
    const host = this.#fencedHost()
    if (!host || this.world.isExternal) return
    const running = this.world.hosts.flatMap((each) => (each.hasLeader ? each.disk.state.raft.id : []))
    const successors = [host.disk.state.records.replacement, host.api.state.replacement].flatMap((each) => each?.successorId ?? [])
    const rivals = new Set([...running, ...successors]).size - 1
    for (let count = 0; count < rivals && !host.api.member(); count++)
      if ((await this.#unfence(host, true)) === 'interrupted') return
    if (!host.api.member()) throw new Violation('a fence could not be lifted')
  }
}
