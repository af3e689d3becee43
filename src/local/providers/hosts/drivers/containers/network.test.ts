import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { scratchDirectory } from '../../../../../base/testdata/scratch.js'
import { Engine } from '../../../../engine/engine.js'
import { clusterPaths } from '../../../../home/paths.js'
import { formerAddressesFile } from './boot-scripts.js'
import { Container } from './container.js'
import { gatewayFlags, hostFlags } from './flags.js'
import { Inventory } from './inventory.js'
import { planNetwork, planRestoredNetwork } from './network-plan.js'
import { LabNetwork } from './network.js'
import { removeContainers } from './removal.js'
import { sharedIpv6Subnet } from './shared-network.js'
import { overlaps } from './subnet-choice.js'

const node = { name: 'cp-1', role: 'control-plane', index: 1 }
let networks: { Id: string; Name: string; Created: string; Containers: object; Labels: object; IPAM: { Config: { Subnet: string }[] } }[]
/** The subnets that the engine hands out, in order. */
let pool: string[]
/** The ID of the network that the lab's stopped container refers to. */
let attachedTo: string | undefined
let commands: string[]
let beforeCreate: (name: string) => void

const subnetsOf = (name: string) => networks.find(({ Name }) => Name === name)?.IPAM.Config.map(({ Subnet }) => Subnet)
const isFree = (cidr: string) => !networks.some(({ IPAM }) => IPAM.Config.some(({ Subnet }) => overlaps(Subnet, cidr)))

let created = 0

/** A later network has a lower ID. */
function add(Name: string, subnets: string[], Labels = {}, Containers = {}) {
  const [Id, Created] = [`id-${9_999 - ++created}`, new Date(created * 1_000).toISOString()]
  networks.push({ Id, Name, Created, Containers, Labels, IPAM: { Config: subnets.map((Subnet) => ({ Subnet })) } })
}

/** Returns the output of a command of Docker, or throws its error. */
function docker([type, verb, ...args]: readonly string[]): string {
  const values = (flag: string) => args.filter((arg) => arg.startsWith(`${flag}=`)).map((arg) => arg.slice(flag.length + 1))
  const isNamed = ({ Id, Name }) => args.includes(Id) || args.includes(Name)
  if (type === 'volume') return ''
  if (type === 'ps') return 'c0ffee quorate-lab-cp-1 exited'
  if (type === 'container') return `/quorate-lab-cp-1 ${JSON.stringify({ 'quorate-lab': { NetworkID: attachedTo } })}`
  if (verb === 'ls') return networks.map(({ Id }) => Id).join('\n')
  if (verb === 'rm') networks = networks.filter((network) => !isNamed(network) || Object.keys(network.Containers).length > 0)
  if (verb === 'inspect') {
    const found = networks.filter(isNamed)
    if (found.length === 0) throw new Error('No such network')
    if (found.length > args.length) throw new Error(`Error response from daemon: network ${args[0]} is ambiguous (2 matches found on name)`)
    return JSON.stringify(found)
  }
  if (verb === 'create') {
    // Docker 20.10 checks the name first, and holds no lock after that.
    if (subnetsOf(args.at(-1))) throw new Error(`network with name ${args.at(-1)} already exists`)
    beforeCreate(args.at(-1))
    const subnets = values('--subnet').length > 0 ? values('--subnet') : [pool.find(isFree)]
    if (!subnets.every(isFree)) throw new Error('Pool overlaps with other one on this address space')
    add(args.at(-1), subnets, Object.fromEntries(values('--label').map((label) => label.split('='))))
  }
  return ''
}

beforeEach(() => {
  networks = []
  commands = []
  attachedTo = undefined
  beforeCreate = () => undefined
  pool = Array.from({ length: 20 }, (_, at) => `10.${200 + at}.0.0/16`)
  vi.stubEnv('KIND_EXPERIMENTAL_DOCKER_NETWORK', '')
  vi.spyOn(Engine.prototype, 'run').mockImplementation(async (args) => {
    commands.push(args.join(' '))
    try {
      return { code: 0, stdout: docker(args), stderr: '' }
    } catch (error) {
      return { code: 1, stdout: '', stderr: error.message }
    }
  })
})
afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
})

async function newLab(options = {}, settings = {}) {
  const state = { name: 'lab', portBlock: 20_000, apiPort: 20_000, hosts: [node], settings }
  const plan = await planNetwork(new Engine('docker', undefined), state, options, [])
  const containers = { engine: 'docker', id: '0123456789ab', missingCapabilities: [], ...options, ...plan }
  const lab = { isNew: true, state: { ...state, containers }, save: (change) => Object.assign(lab.state, change) }
  const network = new LabNetwork(lab, new Inventory(containers, undefined))
  await network.ensure()
  return { lab, network }
}

describe("a lab's own network", () => {
  it('is in the range that the engine offers, and has fixed addresses', async () => {
    const { lab, network } = await newLab()
    expect(networks.map(({ Name }) => Name)).toEqual(['quorate-lab'])
    expect([subnetsOf('quorate-lab'), lab.state.containers.subnet]).toEqual([['10.200.0.0/24'], '10.200.0.0/24'])
    expect(await network.flagsFor(node, '--alias')).toEqual(['--ip=10.200.0.11'])
    expect(commands.join()).toContain('--gateway=10.200.0.1 --ip-range=10.200.0.128/25')
  })

  it.each([
    ['the nodes are compact', ['10.200.0.0/16'], { compact: true }],
    ['the range is too small for a lab', ['10.200.0.32/27'], {}],
  ])('lets the engine assign the addresses if %s', async (_, offered, settings) => {
    pool = offered
    const { lab, network } = await newLab({}, settings)
    expect(lab.state.containers.subnet).toMatch(/^198\.19\./)
    expect(await network.facts()).toMatchObject({ range: offered[0], hasLabSubnet: false })
    expect(await network.flagsFor(node, '--alias')).toEqual([])
  })

  it("avoids the pods' range, and leaves no temporary network if that is impossible", async () => {
    await expect(newLab({}, { podSubnet: '10.192.0.0/10' })).rejects.toThrow("its subnets overlap the pods' network")
    expect(networks).toEqual([])
    await newLab({}, { podSubnet: '10.200.0.0/15' })
    expect(subnetsOf('quorate-lab')).toEqual(['10.202.0.0/24'])
  })

  it('asks again if another network takes the offered range, but not forever', async () => {
    let thieves = 5
    beforeCreate = (name) => name === 'quorate-lab' && thieves-- > 0 && add(`thief-${thieves}`, [pool.find(isFree)])
    await expect(newLab()).rejects.toThrow('Pool overlaps')
    thieves = 1
    await newLab()
    expect(subnetsOf('quorate-lab')).toEqual(['10.206.0.0/24'])
  })

  it.each([
    ['is still free', [], '10.200.0.0/24', '--ip=10.200.0.11 '],
    ['has been taken', ['10.200.0.0/16'], '10.201.0.0/16', ''],
  ])('returns after a prune if its subnet %s', async (_, taken, range, flags) => {
    const { lab, network } = await newLab()
    attachedTo = networks[0].Id
    lab.isNew = false
    await network.ensure()
    expect(commands.join()).not.toContain('connect')

    networks = []
    add('compose', taken)
    await network.ensure()

    expect([subnetsOf('quorate-lab'), lab.state.containers.subnet]).toEqual([[range], '10.200.0.0/24'])
    expect(commands.at(-1)).toBe(`network connect ${flags}quorate-lab quorate-lab-cp-1`)
  })
})

describe("the network of labs with kind's names", () => {
  const kindNames = true

  it('gets IPv6 for later clusters if the engine has it', async () => {
    await newLab({ kindNames })
    expect(subnetsOf('kind')).toEqual(['10.200.0.0/16', sharedIpv6Subnet('kind')])
    networks = []
    beforeCreate = () => {
      if (commands.at(-1).includes('--ipv6')) throw new Error('Cannot read IPv6 setup for bridge')
    }
    await newLab({ kindNames })
    expect(subnetsOf('kind')).toEqual(['10.200.0.0/16'])
  })

  const ours = { 'dev.quorate.shared': 'true' }

  it.each([
    ['which the engine then rejects', [sharedIpv6Subnet('kind')], []],
    ['and removes its own', [], [expect.anything()]],
  ])('is the one that another command has created at the same time, %s', async (_, ipv6, removals) => {
    beforeCreate = (name) => name === 'kind' && !subnetsOf('kind') && add('kind', ['172.30.0.0/16', ...ipv6], ours)
    expect(await (await newLab({ kindNames })).network.facts()).toMatchObject({ range: '172.30.0.0/16' })
    expect(networks).toHaveLength(1)
    expect(commands.filter((command) => command.startsWith('network rm id-'))).toEqual(removals)
  })

  it.each([
    ['the older one', [ours], [ours], '172.30.0.0/16'],
    ['the one in use', [ours], [ours, { c0ffee: {} }], '172.31.0.0/16'],
    ["another program's", [ours], [], '172.31.0.0/16'],
  ])('is %s of two with that name', async (_, first, second, range) => {
    add('kind', ['172.30.0.0/16'], ...first)
    add('kind', ['172.31.0.0/16'], ...second)
    add('other', ['172.29.0.0/16'], ours)
    networks.reverse()
    expect(await (await newLab({ kindNames })).network.facts()).toMatchObject({ range })
    expect(networks.map(({ Name }) => Name)).toEqual(['other', 'kind'])
  })

  it.each([
    ["are another program's", {}, {}],
    ['are in use', ours, { c0ffee: {} }],
  ])('is an error if two with that name %s', async (_, labels, containers) => {
    for (const subnet of ['172.30.0.0/16', '172.31.0.0/16']) add('kind', [subnet], labels, containers)
    await expect(newLab({ kindNames })).rejects.toMatchObject({
      message: 'cannot use the network "kind": docker has 2 networks of that name',
      remedy: expect.stringContaining(networks.map(({ Id }) => Id).join(', ')),
    })
    expect(networks).toHaveLength(2)
  })

  it('has an IPv6 subnet that depends on its name', () => {
    expect(sharedIpv6Subnet('kind')).not.toBe(sharedIpv6Subnet('job'))
  })

  it("reports the engine's other errors, and removes nothing", async () => {
    vi.mocked(Engine.prototype.run).mockResolvedValueOnce({ code: 1, stdout: '', stderr: 'permission denied' })
    await expect(newLab({ kindNames })).rejects.toThrow('permission denied')
    expect(commands).toEqual([])
  })

  it("stays when the cluster is deleted, unlike a lab's own network", async () => {
    for (const options of [{ kindNames }, {}]) {
      const { containers } = (await newLab(options)).lab.state
      vi.spyOn(Inventory.prototype, 'list').mockResolvedValue([])
      await removeContainers({}, containers)
      expect(networks.map(({ Name }) => Name)).toEqual(['kind'])
    }
  })

  it.each(['job', 'bridge'])('can be the existing /28 network %s', async (name) => {
    vi.stubEnv('KIND_EXPERIMENTAL_DOCKER_NETWORK', name)
    add(name, ['192.168.5.16/28'])
    const { lab, network } = await newLab({ kindNames })
    expect(lab.state.containers.network).toBe(name)
    expect(await network.flagsFor(undefined, '--alias')).toEqual(name === 'bridge' ? [] : ['--alias=lab-external-load-balancer'])
  })

  it.each([
    ['--help', [], {}, 'invalid KIND_EXPERIMENTAL_DOCKER_NETWORK'],
    ['host', [], {}, 'gives containers no IPv4 address'],
    ['kind', ['10.244.3.0/24'], {}, "overlaps the pods' network"],
    ['kind', ['172.18.0.0/16'], { podSubnet: 'fd00:10:244::/56', serviceSubnet: 'fd00:10:96::/112' }, 'has only IPv4'],
  ])('cannot be %s with %j', async (name, subnets, settings, message) => {
    vi.stubEnv('KIND_EXPERIMENTAL_DOCKER_NETWORK', name)
    add(name, subnets)
    await expect(newLab({ kindNames }, settings)).rejects.toThrow(message)
  })

  it("has the API's port on the only control plane node, and on the gateway after a move", async () => {
    const { state } = (await newLab({ kindNames, nodeApiPort: 20_000 })).lab
    const published = (flags: string[]) => flags.filter((flag) => /^--publish|load-balancer/.test(flag))
    expect(published(hostFlags(state, node, 'volume'))).toEqual(['--publish=127.0.0.1:20000:6443/tcp'])
    expect(published(hostFlags(state, { ...node, index: 2 }, 'volume'))).toEqual(['--publish=127.0.0.1::6443/tcp'])
    expect(published(gatewayFlags(state))).toEqual([])
    expect(published(gatewayFlags({ ...state, apiPort: 20_019 }))).toEqual([
      '--label=io.x-k8s.kind.role=external-load-balancer',
      '--publish=127.0.0.1:20019:6443',
    ])
  })
})

describe('a restored kind cluster', () => {
  const subnet = '198.19.7.0/24'
  const host = { ...node, name: 'old-control-plane' }

  async function restored(name: string, ofOtherLabs: string[] = []) {
    const state = { name, portBlock: 20_000, apiPort: 20_000, hosts: [host], settings: {} }
    const plan = await planRestoredNetwork(new Engine('docker', undefined), state, { subnet, kindNames: true }, ofOtherLabs)
    const formerAddresses = { [host.name]: '10.200.0.2' }
    const containers = {
      engine: 'docker',
      id: '0123456789ab',
      kindNames: true,
      nodeApiPort: 20_000,
      restored: { formerAddresses },
      ...plan,
    }
    const lab = { isNew: true, state: { ...state, containers }, paths: clusterPaths(scratchDirectory(), name) }
    const inventory = new Inventory(containers, undefined)
    const network = new LabNetwork(lab, inventory)
    await network.ensure()
    await network.createContainer(new Container(lab, inventory, host.name), host, [])
    return { lab, network, creation: commands.find((command) => command.startsWith('create')) }
  }

  it("has only kind's network if it replaces the original", async () => {
    const { creation } = await restored('old', ['198.19.8.0/24'])
    expect(networks.map(({ Name }) => Name)).toEqual(['kind'])
    expect(creation).toMatch(/--name=old-control-plane --hostname=old-control-plane .* --network=kind /)
    expect(commands.join()).not.toMatch(/arp_ignore|connect/)
  })

  it.each([
    ['new', []],
    ['old', [subnet]],
  ])("keeps its subnet out of kind's network as %s, next to %j", async (name, ofOtherLabs) => {
    const { creation, lab } = await restored(name, ofOtherLabs)
    expect(networks.map(({ Name, Labels }) => `${Name} ${Object.keys(Labels)}`)).toEqual([
      'kind dev.quorate.shared',
      `quorate-${name} dev.quorate.lab`,
    ])
    expect(creation).toMatch(new RegExp(`--name=${name}-control-plane .*--network=quorate-${name} .*arp_ignore=1 .*arp_announce=2`))
    expect(creation.includes('--hostname')).toBe(name === 'old')
    expect(commands.at(-1)).toContain(`network connect --alias=${name}-external-load-balancer kind`)
    expect(lab.state.containers.subnet).toBe(subnet)
  })

  it("returns to kind's network after a prune", async () => {
    const { lab, network } = await restored('new')
    lab.isNew = false
    networks.shift()
    await network.ensure()
    expect([subnetsOf('kind')[0], commands.at(-1)]).toEqual(['10.200.0.0/16', expect.stringMatching(/^network connect .*kind \S+$/)])
  })

  it("hides its former address, unless an unrelated container in kind's network has it", async () => {
    const { lab, network } = await restored('new')
    const facts = await network.facts()
    const formerWith = (others: string[]) => formerAddressesFile(lab.state, { ...facts, others }).content
    expect([['10.200.0.3'], ['10.200.0.2']].map(formerWith)).toEqual(['10.200.0.2 198.19.7.11', ''])
  })
})
