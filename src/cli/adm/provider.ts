/** `quorate provider`: machines for a cluster, from Vagrant or by ssh. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import type { Command } from 'commander'
import { QuorateError } from '../../base/errors.js'
import { writeFileWhole } from '../../base/node/files.js'
import { sh } from '../../base/shell-word.js'
import { packageVersion } from '../../api/version.js'
import { exampleHostsFile, readHostsFile } from '../../adm/provider/ssh/hosts-file.js'
import { installCluster, removeCluster } from '../../adm/provider/ssh/install.js'
import { sshRemote } from '../../adm/provider/ssh/remote.js'
import { provisionScript, vagrantfile, type VagrantOptions, vagrantSteps } from '../../adm/provider/vagrant.js'
import { examples, readText } from './options.js'

const defaultPackage = `quorate@${packageVersion}`

export function addProvider(program: Command): void {
  const provider = program.command('provider').description('machines for a cluster: VMs of Vagrant, or any that ssh reaches')
  const vagrant = provider
    .command('vagrant')
    .description('write a Vagrantfile whose VMs are ready for init and join')
    .option('--control-planes <count>', 'how many', count, 3)
    .option('--workers <count>', 'how many', count, 2)
    .option('--box <name>', 'Debian or Ubuntu', 'bento/debian-12')
    .option('--network <prefix>', 'first three numbers of their private network', prefix, '192.168.56')
    .option('--cpus <count>', 'of each VM', count, 2)
    .option('--memory <MiB>', 'of each VM', count, 2048)
    .option('--package <spec>', 'what npm installs: a name, or a .tgz beside the Vagrantfile', defaultPackage)
    .option('--dir <dir>', 'where the files go', '.')
    .option('--force', 'replace files that are there')
    .action(runVagrant)
  examples(vagrant, ['quorate provider vagrant', 'quorate provider vagrant --control-planes 1 --workers 1 --dir lab'])
  const ssh = provider
    .command('ssh')
    .description('make a cluster of machines that ssh reaches; run it again after a failure, or with more machines')
    .argument('[file]', 'which machines (--example prints one)', 'hosts.yaml')
    .option('--example', 'print a file to begin with')
    .option('--kubeconfig <file>', "where the administrator's kubeconfig goes", 'kubeconfig')
    .option('--reset', 'take the cluster away again')
    .action(runSsh)
  examples(ssh, ['quorate provider ssh --example > hosts.yaml', 'quorate provider ssh hosts.yaml'])
}

interface VagrantFlags {
  readonly controlPlanes: number
  readonly workers: number
  readonly box: string
  readonly network: string
  readonly cpus: number
  readonly memory: number
  readonly package: string
  readonly dir: string
  readonly force?: true
}

function runVagrant({ memory, package: packageSpec, dir, force, ...flags }: VagrantFlags): void {
  const options: VagrantOptions = { ...flags, memoryMiB: memory, packageSpec, nodeVersion: process.version }
  if (flags.controlPlanes === 0) throw new QuorateError('BadUsage', '--control-planes: a cluster has one at least')
  const files = { Vagrantfile: vagrantfile(options), 'provision.sh': provisionScript(options) }
  const there = Object.keys(files).filter((name) => existsSync(join(dir, name)))
  if (there.length > 0 && !force)
    throw new QuorateError('FileExists', `${there.join(' and ')} exist already in ${resolve(dir)}`, {
      remedy: 'Use --force, or another --dir.',
    })
  for (const [name, text] of Object.entries(files)) writeFileWhole(join(dir, name), text, { mode: 0o644 })
  console.log(`Wrote ${Object.keys(files).join(' and ')} to ${resolve(dir)}. There:\n\n${vagrantSteps(options)}`)
}

async function runSsh(path: string, { example, kubeconfig, reset }: { example?: true; kubeconfig: string; reset?: true }): Promise<void> {
  if (example) return void process.stdout.write(exampleHostsFile)
  const file = readHostsFile(readText(path), path)
  const controlDir = mkdtempSync(join(tmpdir(), 'qssh-'))
  const hosts = [...file.controlPlanes, ...file.workers]
  const deps = {
    remotes: new Map(hosts.map((host) => [host.name, sshRemote(host, file.ssh, controlDir)])),
    version: packageVersion,
    provision: provisionScript({
      nodeVersion: process.version,
      packageSpec: file.package?.endsWith('.tgz') ? '/tmp/quorate.tgz' : (file.package ?? defaultPackage),
    }),
    say: (host: string, line: string) => console.log(`${host.padEnd(Math.max(...hosts.map(({ name }) => name.length)))} ${line}`),
  }
  try {
    if (reset) return await removeCluster(file, deps)
    writeFileWhole(kubeconfig, await installCluster(file, deps))
    console.log(sh`\nThe cluster has ${hosts.length} nodes. KUBECONFIG=${resolve(kubeconfig)}`)
  } finally {
    rmSync(controlDir, { recursive: true, force: true })
  }
}

function count(text: string): number {
  const value = Number(text)
  if (!Number.isInteger(value) || value < 0) throw new QuorateError('BadUsage', `${JSON.stringify(text)} is no number`)
  return value
}

function prefix(text: string): string {
  if (/^\d{1,3}\.\d{1,3}\.\d{1,3}$/.test(text)) return text
  throw new QuorateError('BadUsage', `--network: ${JSON.stringify(text)} is no beginning of an address`, {
    remedy: 'For example 192.168.56.',
  })
}
