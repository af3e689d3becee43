/** The things that happen to hosts without a command of Quorate's. */
import type { Host } from './host.js'
import { startMember } from './shell.js'
import type { World } from './world.js'

export function powerOff(world: World, host: Host): void {
  Object.assign(host, { isOn: false, serves: false })
  world.replicate()
}

export function powerOn(world: World, host: Host): void {
  if (host.bootstraps && !host.disk) world.init(host, `empty-${world.nextId()}`)
  startMember(world, host)
}

export function damage(world: World, host: Host): void {
  if (host.disk) host.disk.isDamaged = true
  world.replicate()
}

/** Empties the data directory. A first member then starts an empty cluster. */
export function wipe(world: World, host: Host): void {
  powerOff(world, host)
  Object.assign(host, { disk: undefined, setAside: [] })
  powerOn(world, host)
}

/** Swaps the member's data with the data that it had before, as if the host had booted from its old disk. */
export function returnDisk(world: World, host: Host): void {
  const old = host.setAside.pop()
  if (!old) return
  if (host.disk) host.setAside.push(host.disk)
  host.disk = old
  powerOn(world, host)
}

/** Wipes a host, and creates another Kubernetes cluster on it with the same CA, to test a backup there. */
export function reinstall(world: World, host: Host): void {
  Object.assign(host, { isOn: true, setAside: [] })
  world.init(host, `drill-${world.nextId()}`)
  world.replicate()
}

/** Replaces the member's data as `etcdctl snapshot restore` does, with the member's own name and peer URL. */
export function restoreWithEtcdctl(world: World, host: Host, file: string): void {
  powerOff(world, host)
  if (host.disk) host.setAside.push(host.disk)
  const memberId = world.nextId()
  const members = [world.newMember(host.name, memberId)]
  host.disk = { memberId, state: { ...world.snapshots.get(file), raft: world.newRaft(), index: 1, members, alarms: [] } }
  powerOn(world, host)
}

export function closeEtcdPorts(world: World, host: Host): void {
  host.hasFirewall = true
  world.replicate()
}

/** Separates these hosts from all others, and opens every firewall. */
export function partition(world: World, names: string): void {
  for (const host of [...world.hosts, ...world.apiHosts]) Object.assign(host, { side: names.includes(host.name) ? 1 : 0, hasFirewall: false })
  world.replicate()
}
