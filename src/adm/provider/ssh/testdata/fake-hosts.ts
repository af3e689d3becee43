import { createCa } from '../../../../pki/certificates.js'
import { joinCommand } from '../../../tokens/join-command.js'
import { exampleHostsFile, readHostsFile } from '../hosts-file.js'
import type { InstallDeps } from '../install.js'
import type { Remote, RemoteResult } from '../remote.js'

export const ownCa = (await createCa('kubernetes', { nowMs: 0 })).cert
export const otherCa = (await createCa('kubernetes', { nowMs: 0 })).cert
export const ownServer = 'https://10.0.0.5:6443'
export const token = 'abcdef.0123456789abcdef'
export const certificateKey = 'a'.repeat(64)

export interface FakeHost {
  /** The lines of the probe that describe the host, such as "node". */
  readonly facts?: readonly string[]
  readonly ca?: string
  readonly server?: string
  /** The output of the commands that contain each key. */
  readonly outputs?: Readonly<Record<string, string>>
  /** Commands that contain this text fail. */
  readonly failing?: string
}

export const worker: FakeHost = { facts: ['node'], ca: ownCa, server: ownServer }
export const controlPlane: FakeHost = { ...worker, facts: ['node', 'control-plane'] }

const version = '0.2.0'
const build = 'a1'

function outputOf(line: string, { facts = [], ca = '', server = '', outputs = {} }: FakeHost): string {
  for (const [text, output] of Object.entries(outputs)) if (line.includes(text)) return output
  if (line.startsWith('sh -c quorate version'))
    return ['Welcome', JSON.stringify({ version, build }), ...facts, `server=${server}`, `ca=${btoa(ca)}`].join('\n')
  if (line.includes('--print-join-command')) return joinCommand({ endpoint: '10.0.0.5:6443', token, caPem: ownCa })
  return line.includes('upload-certs --upload') ? certificateKey : ''
}

/** Returns the hosts of the example file. `log` gets their `quorate` commands, and `inputs` the last input of each host. */
export function fakeHosts(hosts: Readonly<Record<string, FakeHost>> = {}) {
  const file = readHostsFile(exampleHostsFile, 'hosts.yaml')
  const log: string[] = []
  const inputs = new Map<string, unknown>()
  const remotes = [...file.controlPlanes, ...file.workers].map(
    (host): Remote => ({
      host,
      async run(command, { input } = {}): Promise<RemoteResult> {
        const line = command.join(' ')
        const fake = hosts[host.name] ?? {}
        if (line.startsWith('quorate')) log.push(`${host.name}: ${line}`)
        if (input !== undefined) inputs.set(host.name, input)
        if (fake.failing && line.includes(fake.failing)) return { code: 1, stdout: '', stderr: 'it hurts' }
        return { code: 0, stdout: outputOf(line, fake), stderr: '' }
      },
    }),
  )
  const deps: InstallDeps = {
    remotes: new Map(remotes.map((remote) => [remote.host.name, remote])),
    version,
    build,
    hostPackage: () => 'example',
    provision: () => '',
    saveKubeconfig: async () => void log.push('saved the kubeconfig'),
    print: () => undefined,
  }
  return { file, deps, log, inputs }
}
