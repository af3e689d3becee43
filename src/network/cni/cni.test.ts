import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { podCidrOf } from '../network-node.js'
import { ConfDir } from './conf-dir.js'
import { conflist, isOtherConfig } from './conflist.js'
import { otherNetworks, parseCniConfig } from './other-network.js'

const ranges = ['10.244.1.0/24', 'fd00:1::/64'].map((text) => podCidrOf(text) as NonNullable<ReturnType<typeof podCidrOf>>)
const text = conflist({ bridge: 'cni0', podCidrs: ranges, mtu: 1450, leases: '/run/x' })

describe('the CNI configuration', () => {
  it('connects pods by the standard plugins, with an address of each range', () => {
    const list = JSON.parse(text) as { plugins: { type: string; mtu?: number; ipam?: object }[] }
    expect(list.plugins.map(({ type }) => type)).toEqual(['bridge', 'portmap'])
    expect(list.plugins[0]).toMatchObject({
      mtu: 1450,
      hairpinMode: true,
      isDefaultGateway: true,
      ipMasq: false,
      ipam: { type: 'host-local', ranges: [[{ subnet: '10.244.1.0/24' }], [{ subnet: 'fd00:1::/64' }]] },
    })
  })

  it("routes the LoadBalancers' range out of pods that have an IPv4 address", () => {
    const routesOf = (podCidrs: typeof ranges, loadBalancerRange?: string) =>
      JSON.parse(conflist({ bridge: 'cni0', podCidrs, mtu: 1450, leases: '/run/x', loadBalancerRange })).plugins[0].ipam.routes
    expect(routesOf(ranges, '127.105.0.0/16')).toEqual([{ dst: '127.105.0.0/16' }])
    expect(routesOf(ranges.slice(1), '127.105.0.0/16')).toBeUndefined()
    expect(routesOf(ranges)).toBeUndefined()
  })
})

describe('another network', () => {
  it.each([
    [[], undefined],
    [['10-quorate.conflist', '99-loopback.conf'], undefined],
    [['10-quorate.conflist', '10-flannel.conflist'], '10-flannel.conflist'],
    [['05-cilium.conflist', '01-kube-ovn.conf'], '01-kube-ovn.conf'],
    [['05-cilium.conflist.bak', '.10-a.conflist.tmp', '00-readme'], undefined],
  ])('is the first by name that a runtime would read: %j is %s', (files, found) => {
    const configs = files.filter(isOtherConfig).map((name) => parseCniConfig(name, '{}'))
    expect(otherNetworks(configs).preceding?.name).toBe(found)
  })

  it.each([
    ['a.conflist', '{"plugins": [{"type": "calico"}, {"type": "portmap"}]}', ['calico', 'portmap']],
    ['a.conf', '{"type": "bridge"}', ['bridge']],
    ['a.conflist', '{"type": "bridge"}', undefined],
    ['a.conflist', '{"plugins": [null]}', undefined],
    ['a.json', '{"type":', undefined],
  ])('has the plugins that a runtime would call: %s with %s', (name, content, plugins) => {
    expect(parseCniConfig(name, content).plugins).toEqual(plugins)
  })
})

describe('the configuration directory', () => {
  let dir = ''
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'quorate-cni-'))
  })
  afterEach(() => rmSync(dir, { recursive: true }))

  it('is created, and the file is written only if it differs', async () => {
    const folder = new ConfDir(join(dir, 'etc/cni/net.d'))
    expect(await folder.files()).toEqual([])
    expect([await folder.write(text), await folder.write(text), await folder.write(`${text} `)]).toEqual([true, false, true])
    expect(await folder.files()).toEqual(['10-quorate.conflist'])
  })

  it('keeps other files when the configuration is removed', async () => {
    const folder = new ConfDir(dir)
    writeFileSync(join(dir, '99-other.conf'), '{}')
    await folder.write(text)
    await folder.remove()
    await folder.remove()
    expect(readdirSync(dir)).toEqual(['99-other.conf'])
  })
})
