/**
 * Creates a cluster over SSH: it provisions each host, runs init on the first control plane node, and joins the others. It skips finished
 * steps, so the same file can be run again after a failure, or with more hosts in it.
 */
import { readFileSync } from 'node:fs'
import { writeYaml } from '../../../api/codec/yaml/write-yaml.js'
import { QuorateError } from '../../../base/errors.js'
import { checkUnchanged } from './changes.js'
import { forAll, type Hosts, must } from './commands.js'
import { type HostState, otherCluster, statesOf } from './host-state.js'
import type { HostEntry, HostsFile } from './hosts-file.js'
import { sharesCa } from './identity.js'
import type { Remote } from './remote.js'

export interface InstallDeps extends Hosts {
  readonly version: string
  /** The digest of the build that hosts must have. It is unknown for a package that the hosts download, so only versions are compared. */
  readonly build: string | undefined
  /** Returns a tarball to upload, or an npm package spec. It is called at most once, before any host is changed. */
  hostPackage(): Uint8Array | string
  /** Returns the script that prepares a host and installs `packageSpec`. Its $1 is the host's address. */
  provision(packageSpec: string): string
  /** Receives admin.conf before any other host joins, because `--reset` needs it even if a join fails. */
  saveKubeconfig(text: string): Promise<void>
}

interface JoinSecrets {
  readonly bootstrapToken: { readonly apiServerEndpoint: string; readonly token: string; readonly caCertHashes: readonly string[] }
  readonly certificateKey: string | undefined
}

/** Only root can enter the new directory, so no other user can replace the tarball before npm reads it. */
const upload = 'dir=$(mktemp -d) && { cat > "$dir/quorate.tgz" && echo "$dir/quorate.tgz" || { rm -rf "$dir"; exit 1; }; }'
const removeUpload = 'rm -f "$1" && rmdir "$(dirname "$1")"'
const configPath = '/etc/kubernetes/quorate-init.yaml'

/** Throws HostFailed, which names every host that failed, or ClusterDiffers before any host joins. */
export async function installCluster(file: HostsFile, deps: InstallDeps): Promise<void> {
  const { controlPlanes, workers } = file
  const remote = ({ name }: HostEntry) => deps.remotes.get(name) as Remote
  const states = await statesOf([...controlPlanes, ...workers], deps)
  const listed = states.slice(0, controlPlanes.length)
  const first = listed.find(({ isControlPlane }) => isControlPlane) ?? listed[0]
  if (!first) throw new QuorateError('BadConfig', 'the hosts file lists no control plane node')
  checkOneCluster(first, states)
  for (const state of states) reportBuild(state, deps)
  const unprovisioned = states.filter((state) => !isProvisioned(state, deps))
  if (unprovisioned.length > 0) {
    const hostPackage = deps.hostPackage()
    await forAll(unprovisioned, ({ host }) => provisionHost(remote(host), hostPackage, deps))
  }
  if (first.isControlPlane)
    await checkUnchanged(
      file,
      listed.filter(({ isControlPlane }) => isControlPlane),
      deps,
    )
  else await makeFirst(remote(first.host), file, deps)
  await deps.saveKubeconfig((await must(remote(first.host), ['cat', '/etc/kubernetes/admin.conf'], deps, { quiet: true })).stdout)

  const joining = states.filter((state) => state !== first && !state.isNode).map(({ host }) => host)
  if (joining.length === 0) return
  const joiningPlanes = joining.filter((host) => controlPlanes.includes(host))
  const secrets = await createJoinSecrets(remote(first.host), joiningPlanes.length > 0, deps)
  // These nodes join one at a time, because each one changes etcd's membership.
  for (const host of joiningPlanes) {
    await copyFiles(remote(host), file, deps)
    await join(remote(host), secrets, deps)
  }
  const joiningWorkers = joining.filter((host) => workers.includes(host))
  await forAll(joiningWorkers, (host) => join(remote(host), { ...secrets, certificateKey: undefined }, deps))
}

/** A node of another cluster would count as joined, and get this build of Quorate. */
function checkOneCluster(first: HostState, states: readonly HostState[]): void {
  const hasOtherCa = ({ cluster }: HostState) => cluster.caHashes.length > 0 && !sharesCa(cluster, first.cluster)
  const others = states.filter((state) => state !== first && state.isNode && hasOtherCa(state))
  if (others.length > 0)
    throw otherCluster(
      others,
      `the cluster of ${first.host.name}`,
      'Correct the hosts file. To move a host to this cluster, run "quorate reset" on it first.',
    )
}

function isProvisioned({ version }: HostState, deps: InstallDeps): boolean {
  return version.includes(deps.build ? `"build":"${deps.build}"` : `"version":"${deps.version}"`)
}

function reportBuild(state: HostState, deps: InstallDeps): void {
  if (!isProvisioned(state, deps)) return
  const { name } = state.host
  deps.print(name, state.isNode ? 'is already a cluster node' : 'is already provisioned')
  if (!deps.build)
    deps.print(name, `has version ${deps.version}, but may have another build. To compare builds, set "package" to a tarball file.`)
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

async function createJoinSecrets(first: Remote, forControlPlanes: boolean, deps: InstallDeps): Promise<JoinSecrets> {
  const printed = async (...args: string[]) => (await must(first, ['quorate', ...args], deps, { quiet: true })).stdout
  const uploaded = forControlPlanes ? await printed('init', 'phase', 'upload-certs', '--upload-certs') : ''
  const [certificateKey] = /^[0-9a-f]{64}$/m.exec(uploaded) ?? []
  const command = await printed('token', 'create', '--ttl', '1h', '--print-join-command')
  // The address is in quotes if it is an IPv6 address.
  const [, apiServerEndpoint, token] = /join '?([^\s']+)'? --token (\S+)/.exec(command) ?? []
  if (!apiServerEndpoint || !token || (forControlPlanes && !certificateKey))
    throw new QuorateError('HostFailed', `${first.host.name} (${first.host.address}) printed no join command or no certificate key`, {
      remedy: 'Check that "quorate token create --print-join-command" works on that host.',
    })
  return { bootstrapToken: { apiServerEndpoint, token, caCertHashes: command.match(/sha256:\w+/g) ?? [] }, certificateKey }
}

/** Joins a control plane node if there is a certificate key, and otherwise a worker. */
async function join(remote: Remote, { bootstrapToken, certificateKey }: JoinSecrets, deps: InstallDeps): Promise<void> {
  const { name, address } = remote.host
  const configuration = {
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'JoinConfiguration',
    nodeRegistration: { name },
    discovery: { bootstrapToken },
    ...(certificateKey ? { controlPlane: { certificateKey, localAPIEndpoint: { advertiseAddress: address } } } : {}),
  }
  await must(remote, ['quorate', 'join', '--config', '-'], deps, { input: writeYaml(configuration) })
}
