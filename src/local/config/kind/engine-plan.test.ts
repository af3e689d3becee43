/** The fields of a kind configuration that have another effect if the nodes are containers of an engine. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { resolve } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { criPlugin, parseToml, patchContainerdConfig } from '../layout/containerd-config.js'
import { checkPortMappings } from '../layout/port-mappings.js'
import { hostsFiles } from '../layout/registries.js'
import type { KindConfig, KindMount, KindPortMapping } from './config-file.js'
import { planKindCluster } from './plan.js'

const plan = (config: KindConfig) => planKindCluster(config, 'hosts', 'f.yaml', undefined, { hasEngine: true })

describe('extraPortMappings', () => {
  const layoutOf = async (...extraPortMappings: KindPortMapping[]) => (await plan({ nodes: [{ extraPortMappings }] })).layout

  it('takes any protocol and free ports, on loopback by default', async () => {
    const layout = await layoutOf({ containerPort: 53, protocol: 'UDP' }, { containerPort: 80, hostPort: -1, listenAddress: '0.0.0.0' })
    expect(layout.controlPlanes?.[0]?.ports).toEqual([
      { address: '127.0.0.1', hostPort: 0, nodePort: 53, protocol: 'udp' },
      { address: '0.0.0.0', hostPort: 0, nodePort: 80 },
    ])
    await expect(layoutOf({ containerPort: 80, protocol: 'HTTP' })).rejects.toThrow('must be TCP, UDP or SCTP')
  })

  it('rejects a host port that is busy or repeated in the same protocol', async () => {
    const socket = createSocket('udp4').bind(0, '127.0.0.1')
    onTestFinished(() => void socket.close())
    await once(socket, 'listening')
    const check = async (...protocols: string[]) =>
      checkPortMappings(
        await layoutOf(...protocols.map((protocol) => ({ containerPort: 53, hostPort: socket.address().port, protocol }))),
        true,
      )
    await expect(check('SCTP', 'UDP')).rejects.toThrow('already in use')
    await expect(check('SCTP', 'SCTP')).rejects.toThrow('two mappings')
  })
})

describe('extraMounts', () => {
  async function mounted(mount: KindMount): Promise<object> {
    const { layout, missingDirectories } = await plan({ nodes: [{ extraMounts: [{ containerPath: '/data', ...mount }] }] })
    return { ...layout.controlPlanes?.[0]?.mounts?.[0], missingDirectories }
  }

  it.each(['/var/run/only-in-vm.sock', 'Q:\\data', 'q:/data'])('leaves %s to the engine', async (hostPath) => {
    expect(await mounted({ hostPath })).toMatchObject({ source: hostPath, missingDirectories: [] })
  })

  it('creates a relative path, and passes the options on', async () => {
    expect(await mounted({ hostPath: '../missing', propagation: 'Bidirectional', selinuxRelabel: true })).toMatchObject({
      source: resolve('../missing'),
      options: ['rshared', 'Z'],
      missingDirectories: [resolve('../missing')],
    })
  })

  it('rejects values that the engine would misread', async () => {
    await expect(mounted({ hostPath: '/a:/b' })).rejects.toThrow('colon')
    await expect(mounted({ hostPath: '/a', propagation: 'shared' })).rejects.toThrow('must be None')
  })
})

describe('containerdConfigPatches', () => {
  const patched = (...lines: string[]) =>
    plan({ containerdConfigPatches: lines.map((line) => `[plugins."io.containerd.grpc.v1.cri".registry]\n${line}`) })

  it('turns mirrors into hosts.toml files, and lets the last patch win', async () => {
    const { layout, ignored } = await patched(
      'config_path = "/etc/containerd/certs.d"',
      'mirrors."localhost:5001".endpoint = ["http://old"]',
      'mirrors."localhost:5001".endpoint = ["http://kind-registry:5000"]',
      'mirrors."*".endpoint = ["cache.example.com/v2/all"]',
    )
    const capabilities = '  capabilities = ["pull", "resolve"]\n'
    expect(ignored).toEqual([])
    expect(hostsFiles(layout.settings, '10.89.0.2')).toEqual([
      { path: '/etc/containerd/certs.d/localhost:5001/hosts.toml', content: `[host."http://kind-registry:5000"]\n${capabilities}` },
      {
        path: '/etc/containerd/certs.d/_default/hosts.toml',
        content: `[host."https://cache.example.com/v2/all"]\n${capabilities}  override_path = true\n`,
      },
    ])
  })

  it('puts TLS settings into the hosts.toml of the registry and of its mirrors', async () => {
    const { layout } = await patched(
      'mirrors."docker.io".endpoint = ["https://cache:443"]',
      'mirrors."cache:443".endpoint = ["https://cache:443"]',
      'configs."cache:443".tls.insecure_skip_verify = true',
      'configs.private.tls = { ca_file = "/ca", cert_file = "/crt", key_file = "/key" }',
    )
    const cache = { host: { 'https://cache:443': { skip_verify: true } } }
    expect(layout.settings?.containerdPatch).toBeUndefined()
    expect(hostsFiles(layout.settings, '').map(({ content }) => parseToml(content))).toMatchObject([
      cache,
      cache,
      { host: { 'https://private': { ca: '/ca', client: [['/crt', '/key']] } } },
    ])
  })

  it('merges the other settings into config.toml, and keeps the types of numbers', async () => {
    const { layout, ignored } = await plan({
      containerdConfigPatches: [
        `version = 3\nratio = 1.0\n[plugins."${criPlugin}"]\nmax_concurrent_downloads = 1\nregistry.config_path = "/x"`,
        'plugins."io.containerd.cri.v1.runtime".containerd.runtimes.spin.runtime_type = "io.containerd.spin.v2"',
      ],
      containerdConfigPatchesJSON6902: [`[{op: replace, path: /plugins/${criPlugin}/max_concurrent_downloads, value: 9}]`],
    })
    const config = patchContainerdConfig(`version = 2\nplugins."${criPlugin}".sandbox_image = "pause"`, layout.settings?.containerdPatch)
    const runtimes = { runc: { runtime_type: 'io.containerd.runc.v2' }, spin: { runtime_type: 'io.containerd.spin.v2' } }
    const registry = { config_path: '/x:/etc/containerd/certs.d' }
    expect(ignored).toEqual([])
    expect(parseToml(config)).toEqual({
      version: 2n,
      ratio: 1,
      plugins: {
        [criPlugin]: { sandbox_image: 'pause', max_concurrent_downloads: 9n, registry, containerd: { runtimes } },
        'io.containerd.cri.v1.images': { use_local_image_pull: true },
      },
    })
  })

  it('leaves out the settings that would break a node', async () => {
    const { layout, ignored } = await plan({
      containerdConfigPatches: [
        'root = "/x"',
        'plugins.cri.a = 1',
        `plugins."${criPlugin}".containerd.runtimes.crun.options.SystemdCgroup = true`,
      ],
      containerdConfigPatchesJSON6902: ['[{op: remove, path: /grpc}, {op: add, path: /imports/-, value: a}, {op: add, path: /a}]', '{'],
    })
    expect(ignored).toHaveLength(7)
    expect(layout.settings?.containerdPatch).toBeUndefined()
  })

  it('reports each unusable setting, without its value', async () => {
    const { ignored } = await patched(
      'configs.a.tls.password = "secret"',
      'configs."..".tls.ca_file = "/x"',
      'mirrors."..".endpoint = ["http://a"]',
    )
    expect(ignored).toHaveLength(3)
    expect(JSON.stringify(ignored)).not.toContain('secret')
  })

  it('rejects an invalid patch', async () => {
    await expect(patched('password = "secret')).rejects.toThrow(/line 2 is not valid TOML$/)
    await expect(patched('mirrors.a.endpoint = ["ftp://a"]')).rejects.toThrow('must list URLs')
  })
})

it('takes search domains, or an empty list for none', async () => {
  for (const dnsSearch of [[], ['Corp.example.', '_sites.example']])
    expect(await plan({ networking: { dnsSearch } })).toMatchObject({ ignored: [], layout: { settings: { dnsSearch } } })
  for (const domain of ['', 'a b', 'a\nnameserver', '$(id)'])
    await expect(plan({ networking: { dnsSearch: [domain] } })).rejects.toThrow('networking.dnsSearch[0]')
})

it('does not reserve the subnet of the namespace driver', async () => {
  expect((await plan({ networking: { podSubnet: '10.89.0.0/16' } })).layout.settings?.podSubnet).toBe('10.89.0.0/16')
})

it('honors apiServerAddress and kubeProxyMode', async () => {
  const created = await plan({ networking: { apiServerAddress: '0.0.0.0', kubeProxyMode: 'none' } })
  expect(created).toMatchObject({ ignored: [], layout: { settings: { apiAddress: '0.0.0.0', noKubeProxy: true } } })
})
