/**
 * Creates a cluster over SSH: it provisions each host, runs init on the first control plane node, and joins the others. It skips finished
 * steps, so the same file can be run again after a failure, or with more hosts in it.
 */
import { readFileSync } from 'node:fs'
import { QuorateError } from '../../../base/errors.js'
import { sh } from '../../../base/shell-word.js'
import { unfinishedSetupPath } from '../../machine/unfinished.js'
import type { HostsFile } from './hosts-file.js'
import type { Remote, RemoteResult } from './remote.js'

export interface InstallDeps {
  readonly remotes: ReadonlyMap<string, Remote>
  readonly version: string
  /** The digest of the build that hosts must have. It is unknown for a package that the hosts download, so only versions are compared. */
  readonly build: string | undefined
  /** Returns a tarball to upload, or an npm package spec. It is called at most once, before any host is changed. */
  hostPackage(): Uint8Array | string
  /** Returns the script that prepares a host and installs `packageSpec`. Its $1 is the host's address. */
  provision(packageSpec: string): string
  print(host: string, line: string): void
}

interface State {
  readonly isProvisioned: boolean
  readonly isNode: boolean
  readonly isControlPlane: boolean
}

const probe = `quorate version -o json 2>/dev/null || echo none
test -e /etc/kubernetes/kubelet.conf && test ! -e ${unfinishedSetupPath} && echo node || echo none
test -e /etc/kubernetes/admin.conf && test ! -e ${unfinishedSetupPath} && echo control-plane || echo none`
/** Only root can enter the new directory, so no other user can replace the tarball before npm reads it. */
const upload = 'dir=$(mktemp -d) && { cat > "$dir/quorate.tgz" && echo "$dir/quorate.tgz" || { rm -rf "$dir"; exit 1; }; }'
const removeUpload = 'rm -f "$1" && rmdir "$(dirname "$1")"'
const configPath = '/etc/kubernetes/quorate-init.yaml'

/** Returns the administrator's kubeconfig. Throws HostFailed, which names every host that failed. */
export async function installCluster(file: HostsFile, deps: InstallDeps): Promise<string> {
  const { controlPlanes, workers } = file
  const remote = (name: string) => deps.remotes.get(name) as Remote
  const states = new Map<string, State>()
  const hosts = [...controlPlanes, ...workers]
  await forAll(hosts, async ({ name }) => void states.set(name, await stateOf(remote(name), deps)))
  const unprovisioned = hosts.filter(({ name }) => !states.get(name)?.isProvisioned)
  if (unprovisioned.length > 0) {
    const hostPackage = deps.hostPackage()
    await forAll(unprovisioned, ({ name }) => provisionHost(remote(name), hostPackage, deps))
  }
  const first = controlPlanes.find(({ name }) => states.get(name)?.isControlPlane) ?? controlPlanes[0]
  if (!first) throw new QuorateError('BadConfig', 'the hosts file lists no control plane node')
  if (!states.get(first.name)?.isControlPlane) await makeFirst(remote(first.name), file, deps)
  const missing = (hosts: typeof workers) => hosts.filter(({ name }) => name !== first.name && !states.get(name)?.isNode)
  const [joiningPlanes, joiningWorkers] = [missing(controlPlanes), missing(workers)]
  if (joiningPlanes.length + joiningWorkers.length > 0) {
    const words = await joinWords(remote(first.name), joiningPlanes.length > 0, deps)
    // These nodes join one at a time, because each one changes etcd's membership.
    for (const { name, address } of joiningPlanes) {
      await copyFiles(remote(name), file, deps)
      await must(remote(name), [...words, '--node-name', name, '--apiserver-advertise-address', address], deps)
    }
    const plain = withoutControlPlane(words)
    await forAll(joiningWorkers, async ({ name }) => void (await must(remote(name), [...plain, '--node-name', name], deps)))
  }
  return (await must(remote(first.name), ['cat', '/etc/kubernetes/admin.conf'], deps, { quiet: true })).stdout
}

/** Resets the workers first, because the API stops with the last control plane node. */
export async function removeCluster({ controlPlanes, workers }: HostsFile, deps: InstallDeps): Promise<void> {
  const reset = async ({ name }: { name: string }) =>
    void (await must(deps.remotes.get(name) as Remote, ['quorate', 'reset', '--force'], deps))
  await forAll(workers, reset)
  for (const host of controlPlanes.toReversed()) await reset(host)
}

async function stateOf(remote: Remote, deps: InstallDeps): Promise<State> {
  const asked = await must(remote, ['sh', '-c', probe], deps, { quiet: true })
  const [found = '', node, controlPlane] = asked.stdout.trim().split('\n')
  const state = {
    isProvisioned: found.includes(deps.build ? `"build":"${deps.build}"` : `"version":"${deps.version}"`),
    isNode: node === 'node',
    isControlPlane: controlPlane === 'control-plane',
  }
  if (state.isProvisioned) deps.print(remote.host.name, state.isNode ? 'is already a cluster node' : 'is already provisioned')
  if (state.isProvisioned && !deps.build)
    deps.print(
      remote.host.name,
      `has version ${deps.version}, but may have another build. To compare builds, set "package" to a tarball file.`,
    )
  return state
}

async function provisionHost(remote: Remote, hostPackage: Uint8Array | string, deps: InstallDeps): Promise<void> {
  const { name, address } = remote.host
  deps.print(name, 'is being provisioned')
  const install = (spec: string) => must(remote, ['bash', '-s', '--', address], deps, { input: deps.provision(spec) })
  if (typeof hostPackage === 'string') return void (await install(hostPackage))
  const { stdout } = await must(remote, ['sh', '-c', upload], deps, { input: hostPackage, quiet: true })
  // A login script can print lines before the path.
  const path = stdout.trim().split('\n').at(-1) ?? ''
  try {
    await install(path)
  } finally {
    await remote.run(['sh', '-c', removeUpload, 'remove', path])
  }
}

async function makeFirst(remote: Remote, file: HostsFile, deps: InstallDeps): Promise<void> {
  const { name, address } = remote.host
  await copyFiles(remote, file, deps)
  const write = `umask 077; mkdir -p "$(dirname ${configPath})"; cat > ${configPath}`
  if (file.config !== '') await must(remote, ['sh', '-c', write], deps, { input: file.config, quiet: true })
  const flags = ['--node-name', name, '--apiserver-advertise-address', address, '--skip-token-print', '--skip-certificate-key-print']
  await must(remote, ['quorate', 'init', ...(file.config === '' ? [] : ['--config', configPath]), ...flags], deps)
  await must(remote, ['rm', '-f', configPath], deps, { quiet: true })
}

async function copyFiles(remote: Remote, { files }: HostsFile, deps: InstallDeps): Promise<void> {
  for (const [from, to] of Object.entries(files)) {
    const script = 'umask 077; mkdir -p "$(dirname "$1")" && cat > "$1"'
    await must(remote, ['sh', '-c', script, 'copy', to], deps, { input: readFileSync(from), quiet: true })
  }
}

/** Returns the words of the join command. */
async function joinWords(first: Remote, forControlPlanes: boolean, deps: InstallDeps): Promise<string[]> {
  const quiet = { quiet: true }
  const shared = forControlPlanes
    ? await must(first, ['quorate', 'init', 'phase', 'upload-certs', '--upload-certs'], deps, quiet)
    : undefined
  const [key] = /^[0-9a-f]{64}$/m.exec(shared?.stdout ?? '') ?? []
  const create = ['quorate', 'token', 'create', '--ttl', '1h', '--print-join-command', ...(key ? ['--certificate-key', key] : [])]
  return (await must(first, create, deps, quiet)).stdout.trim().split(' ')
}

function withoutControlPlane(words: readonly string[]): string[] {
  const at = words.indexOf('--control-plane')
  return at < 0 ? [...words] : words.slice(0, at)
}

/** Throws HostFailed with the last lines of output if the command fails. */
async function must(
  remote: Remote,
  command: readonly string[],
  { print }: InstallDeps,
  { input, quiet = false }: { input?: string | Uint8Array; quiet?: boolean } = {},
): Promise<RemoteResult> {
  const { name, address } = remote.host
  const result = await remote.run(command, {
    ...(input === undefined ? {} : { input }),
    ...(quiet ? {} : { onLine: (line: string) => void (line.startsWith('[') && print(name, line)) }),
  })
  if (result.code === 0) return result
  const said = (result.stderr.trim() || result.stdout.trim()).split('\n').slice(-12).join('\n  ')
  const isSsh = result.code === 255
  throw new QuorateError(
    'HostFailed',
    `${name} (${address}): ${isSsh ? 'SSH connection failed' : `"${command.slice(0, 2).join(' ')}" failed`}: ${said}`,
    {
      remedy: isSsh
        ? sh`Test the connection with "ssh ${address}". Set the user, key and SSH options under "ssh" in the hosts file.`
        : 'Fix the error, then run the command again. It skips the hosts that are already set up.',
    },
  )
}

/** Processes the items concurrently. A failure does not stop the others. */
async function forAll<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const failures = (await Promise.allSettled(items.map(work))).flatMap((outcome) =>
    outcome.status === 'rejected' ? [outcome.reason as QuorateError] : [],
  )
  const [first] = failures
  if (!first) return
  throw failures.length === 1
    ? first
    : new QuorateError('HostFailed', failures.map(({ message }) => message).join('\n'), first.remedy ? { remedy: first.remedy } : {})
}
