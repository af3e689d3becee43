import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { stringify } from 'yaml'
import kubeadmAddons from '../../adm/testdata/kubeadm/addons.json' with { type: 'json' }
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { kubeProxyManifests } from '../../proxy/manifests.js'
import { rulesetOptions } from '../../proxy/node-view.js'
import definitions from '../../component-base/flags/data/kube-proxy.json' with { type: 'json' }
import { type FlagDefinition, parseFlags } from '../../component-base/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { kubeProxy } from './main.js'
import { kubeProxyConfig } from './config.js'
import { table as proxyFlags } from './flags.js'

describe('quorate kube-proxy', () => {
  let dir: string
  let deps: HostedDeps
  beforeAll(() => {
    dir = mkdtempSync(join(tmpdir(), 'quorate-proxy-'))
    deps = { clock: new VirtualClock(), random: seededRandom(1), logger: silentLogger, resolvePath: (path) => join(dir, path) }
  })
  afterAll(() => rmSync(dir, { recursive: true, force: true }))

  const write = (document: object) => {
    const head = { apiVersion: 'kubeproxy.config.k8s.io/v1alpha1', kind: 'KubeProxyConfiguration' }
    writeFileSync(join(dir, 'config.conf'), stringify({ ...head, ...document }))
  }
  const config = (...argv: string[]) => {
    const names = (definitions as readonly FlagDefinition[]).map(({ name }) => name)
    const table = { component: 'kube-proxy', definitions: definitions as readonly FlagDefinition[], implemented: new Set(names) }
    return kubeProxyConfig(parseFlags(table, argv), deps)
  }
  const ofFile = (document: object, ...argv: string[]) => {
    write(document)
    return config('--config=/config.conf', ...argv)
  }
  const withoutDocument = ({ document: _document, ...rest }: ReturnType<typeof config>) => rest

  it('applies the logging section of its file, and logs the fields without effect', () => {
    const seen: unknown[] = []
    write({ logging: { format: 'json', verbosity: 4 }, nftables: { masqueradeAll: true }, featureGates: { KMSv1: true } })
    kubeProxyConfig(parseFlags(proxyFlags, ['--config=/config.conf']), {
      ...deps,
      configureLogging: (settings) => seen.push(settings),
      logger: { ...silentLogger, warn: (_, fields) => seen.push(fields?.setting), error: (_, fields) => seen.push(fields?.setting) },
    })
    expect(seen).toEqual([{ format: 'json', verbosity: 4 }, 'nftables.masqueradeAll', 'featureGates.KMSv1'])
  })

  it("has upstream's defaults, both with flags and with an empty file", () => {
    const standard = {
      kubeconfig: '',
      hostnameOverride: '',
      bindAddressHardFail: false,
      minSyncMs: 1_000,
      syncMs: 30_000,
      healthzBindAddress: '0.0.0.0:10256',
      metricsBindAddress: '127.0.0.1:10249',
      rules: {
        masqueradeBit: 14,
        masqueradeAll: false,
        detectLocal: { mode: 'ClusterCIDR', ranges: [] },
        nodePortAddresses: ['0.0.0.0/0', '::/0'],
        localhostNodePorts: true,
        localhostListeners: false,
        bindAddress: '0.0.0.0',
      },
      conntrack: {
        maxPerCore: 32_768,
        min: 131_072,
        tcpEstablishedMs: 86_400_000,
        tcpCloseWaitMs: 3_600_000,
        tcpBeLiberal: false,
        udpMs: 0,
        udpStreamMs: 0,
      },
    }
    expect(withoutDocument(config())).toEqual(standard)
    expect(withoutDocument(ofFile({}))).toEqual(standard)
  })

  it("accepts kubeadm's ConfigMap unchanged", () => {
    const map = kubeProxyManifests({ image: 'i', server: 'https://api:6443', clusterCidr: '10.244.0.0/16,fd00::/48' })[4]
    writeFileSync(join(dir, 'config.conf'), map.data?.['config.conf'] ?? '')
    const { kubeconfig, rules, hostnameOverride } = config('--config=/config.conf', '--hostname-override=node-1')
    expect({ kubeconfig, hostnameOverride }).toEqual({ kubeconfig: '/var/lib/kube-proxy/kubeconfig.conf', hostnameOverride: 'node-1' })
    expect(rules.detectLocal).toEqual({ mode: 'ClusterCIDR', ranges: ['10.244.0.0/16', 'fd00::/48'] })
  })

  function withWarnings(...argv: string[]) {
    const warnings: string[] = []
    const loaded = kubeProxyConfig(parseFlags(proxyFlags, argv), {
      ...deps,
      logger: { ...silentLogger, warn: (_, fields) => warnings.push(`${fields?.setting}: ${fields?.reason}`) },
    })
    return { ...loaded, warnings }
  }

  it('accepts the file that the real kubeadm writes, without a warning', () => {
    writeFileSync(join(dir, 'config.conf'), JSON.parse(/"config.conf":(".*?[^\\]")/.exec(JSON.stringify(kubeadmAddons))![1]!))
    expect(withWarnings('--config=/config.conf')).toMatchObject({ document: { mode: 'iptables' }, warnings: [] })
  })

  it('in iptables mode, reads the iptables settings and serves NodePorts on all addresses', () => {
    const expected = { syncMs: 9_000, rules: { masqueradeAll: true, nodePortAddresses: ['0.0.0.0/0', '::/0'] } }
    expect(withWarnings('--proxy-mode=iptables', '--masquerade-all', '--iptables-sync-period=9s')).toMatchObject({
      ...expected,
      warnings: [],
    })
    write({ mode: 'iptables', iptables: { masqueradeAll: true, syncPeriod: '9s' }, nftables: { syncPeriod: '5s' } })
    expect(withWarnings('--config=/config.conf')).toMatchObject({
      ...expected,
      warnings: [expect.stringMatching(/^nftables.syncPeriod/)],
    })
  })

  it.each([
    [{}, '127.0.0.0/8'],
    [{ iptables: { localhostNodePorts: true } }, '127.0.0.0/8'],
    [{ iptables: { localhostNodePorts: false } }, undefined],
    [{ nodePortAddresses: ['all', '10.0.0.0/8'] }, '127.0.0.0/8'],
    [{ nodePortAddresses: ['primary', 'localhost'] }, '127.0.0.1'],
    [{ nodePortAddresses: ['10.0.0.0/8', '127.0.0.1/32'] }, '127.0.0.1'],
    [{ nodePortAddresses: ['10.0.0.0/8', '::1/128'] }, undefined],
    [{ nodePortAddresses: ['primary'] }, undefined],
    [{ mode: 'nftables', nodePortAddresses: ['all'] }, undefined],
  ])('with %j, serves NodePorts on the loopback addresses %s', (document, expected) => {
    const { rules } = ofFile(document)
    expect(rulesetOptions('IPv4', rules, undefined).localhostRange).toBe(expected)
    expect(rulesetOptions('IPv6', rules, undefined).localhostRange).toBeUndefined()
  })

  it('takes --iptables-localhost-nodeports', () => {
    expect(withWarnings('--iptables-localhost-nodeports=false').rules.localhostNodePorts).toBe(false)
  })

  it('keeps the primary addresses and the nftables section for the ConfigMap of an earlier release', () => {
    const { rules } = ofFile({ mode: '', nftables: { masqueradeAll: true } })
    expect(rules).toMatchObject({ nodePortAddresses: 'primary', localhostNodePorts: false, masqueradeAll: true })
  })

  it("combines the node's primary address with CIDRs", () => {
    const node = { metadata: {}, status: { addresses: [{ type: 'InternalIP', address: '192.0.2.1' }] } }
    const { rules } = ofFile({ nodePortAddresses: ['primary', '10.0.0.0/8'] })
    expect(rulesetOptions('IPv4', rules, node).nodePortAddresses).toEqual(['192.0.2.1/32', '10.0.0.0/8'])
  })

  it('prefers the file to all flags except --hostname-override, as upstream does', () => {
    const made = ofFile({ clusterCIDR: '10.1.0.0/16' }, '--cluster-cidr=10.2.0.0/16', '--masquerade-all', '--hostname-override=me')
    expect(made.rules).toMatchObject({ masqueradeAll: false, detectLocal: { ranges: ['10.1.0.0/16'] } })
    expect(made.hostnameOverride).toBe('me')
  })

  it('supports every local traffic detection mode, and NodePort addresses', () => {
    const detect = (document: object) => ofFile(document).rules.detectLocal
    expect(detect({ detectLocalMode: 'NodeCIDR' })).toEqual({ mode: 'NodeCIDR' })
    expect(detect({ detectLocalMode: 'BridgeInterface', detectLocal: { bridgeInterface: 'cni0' } })).toMatchObject({ bridge: 'cni0' })
    expect(config('--detect-local-mode=InterfaceNamePrefix', '--pod-interface-name-prefix=veth').rules.detectLocal).toMatchObject({
      interfacePrefix: 'veth',
    })
    expect(config('--nodeport-addresses=10.0.0.0/8,fd00::/8').rules.nodePortAddresses).toEqual(['10.0.0.0/8', 'fd00::/8'])
    expect(ofFile({ nodePortAddresses: ['primary'] }).rules.nodePortAddresses).toBe('primary')
  })

  it('tolerates an unknown field (lenient decoding of v1alpha1)', () => {
    const warnings: unknown[] = []
    const logger = { ...silentLogger, warn: (_message: string, fields?: object) => void warnings.push(fields) }
    write({ clusterCIDR: '10.1.0.0/16', ofTheFuture: true })
    const table = { component: 'kube-proxy', definitions: definitions as readonly FlagDefinition[], implemented: new Set(['config']) }
    kubeProxyConfig(parseFlags(table, ['--config=/config.conf']), { ...deps, logger })
    expect(warnings).toEqual([{ fields: 'ofTheFuture' }])
  })

  it('reports an invalid configuration with the field path', () => {
    const expectLoading = (document: object) => expect(() => ofFile(document))
    expectLoading({ clusterCIDR: '10.244.0.0' }).toThrow('KubeProxyConfiguration.clusterCIDR: Invalid value: "10.244.0.0"')
    expectLoading({ mode: 'ipvs' }).toThrow('cannot use proxy mode "ipvs": Quorate implements only iptables and nftables')
    expectLoading({ nodePortAddresses: ['primary', 'primary'] }).toThrow('must not be repeated')
    expectLoading({ nodePortAddresses: ['eth0'] }).toThrow('KubeProxyConfiguration.nodePortAddresses')
    expectLoading({ iptables: { localhostNodePorts: 1 } }).toThrow('KubeProxyConfiguration.iptables.localhostNodePorts')
    expectLoading({ detectLocalMode: 'BridgeInterface' }).toThrow('KubeProxyConfiguration.detectLocal.bridgeInterface')
    expectLoading({ detectLocalMode: 'BridgeInterface', detectLocal: { bridgeInterface: 'x" accept' } }).toThrow('bridgeInterface')
    expectLoading({ mode: 'nftables', nftables: { minSyncPeriod: '1m', syncPeriod: '30s' } }).toThrow(
      'KubeProxyConfiguration.nftables.syncPeriod',
    )
    expectLoading({ mode: 'nftables', nftables: { masqueradeBit: 32 } }).toThrow('KubeProxyConfiguration.nftables.masqueradeBit')
    expectLoading({ healthzBindAddress: 'localhost' }).toThrow('KubeProxyConfiguration.healthzBindAddress')
    expectLoading({ bindAddress: 'eth0' }).toThrow('KubeProxyConfiguration.bindAddress')
    expectLoading({ kind: 'KubeletConfiguration' }).toThrow('must have kind KubeProxyConfiguration')
    expect(() => config('--config=/absent.conf')).toThrow(join(dir, 'absent.conf'))
  })

  it('exits for a feature gate that Kubernetes does not have', () => {
    expect(() => ofFile({ featureGates: { IPv6DualStack: true } })).toThrow('has no such feature gate')
  })

  it('fails with the path of a missing kubeconfig', async () => {
    write({ clientConnection: { kubeconfig: '/absent/kubeconfig.conf' } })
    const component = kubeProxy.start(['--config=/config.conf'], deps)
    await expect(component.ready).rejects.toThrow(join(dir, 'absent/kubeconfig.conf'))
    await expect(component.done).rejects.toThrow(join(dir, 'absent/kubeconfig.conf'))
  })

  it('rejects unimplemented flags by name, and requires a kubeconfig', () => {
    expect(() => kubeProxy.start(['--master=https://127.0.0.1'], deps)).toThrow(
      "cannot use --master: the flag is not implemented in Quorate's kube-proxy",
    )
    expect(() => kubeProxy.start(['--no-such-flag'], deps)).toThrow('unknown flag')
    expect(() => kubeProxy.start([], { ...deps, env: {} })).toThrow('--kubeconfig is required, or clientConnection.kubeconfig')
    expect(kubeProxy.help()).toContain('--cluster-cidr')
  })
})
