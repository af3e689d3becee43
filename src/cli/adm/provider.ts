/** `quorate provider` provisions hosts with Vagrant or over SSH. */
import { existsSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { type Command, InvalidArgumentError } from 'commander'
import { packageDigest, runningPackage, tarballDigest } from '../../adm/provider/build-digest.js'
import { makeControlDir } from '../../adm/provider/ssh/control-dir.js'
import { exampleHostsFile, readHostsFile } from '../../adm/provider/ssh/hosts-file.js'
import { installCluster } from '../../adm/provider/ssh/install.js'
import { checkKubeconfigOutput, clustersOn } from '../../adm/provider/ssh/kubeconfig-output.js'
import { sshRemote } from '../../adm/provider/ssh/remote.js'
import { removeCluster } from '../../adm/provider/ssh/remove.js'
import { isTarballPath, packInstallation, readTarball } from '../../adm/provider/tarball.js'
import { checkLayout } from '../../adm/provider/vagrant-checks.js'
import { shippedPackage, specifiedPackage } from '../../adm/provider/vagrant-package.js'
import {
  boxNameFor,
  boxRequest,
  defaultBoxes,
  provisionScript,
  vagrantfile,
  type VagrantOptions,
  vagrantSteps,
} from '../../adm/provider/vagrant.js'
import { packageVersion } from '../../api/version.js'
import { QuorateError } from '../../base/errors.js'
import { writeFileAtomically } from '../../base/node/files.js'
import { sh } from '../../base/shell-word.js'
import { hasControls } from '../../base/terminal-text.js'
import { withExamples } from '../../component-base/help-examples.js'
import { readText } from './options.js'
import { printWarning } from './output.js'
import { addCluster, dropCluster, existingKubeconfig } from './provider-kubeconfig.js'

/** Explains how hosts get Quorate. `setting` names the place where the user specifies another package. */
function installHelp(setting: string): string {
  return `
Installing Quorate on the hosts:
  Each host downloads Node.js, containerd and etcd. It then installs the copy of
  Quorate that you are running, and downloads its dependencies with npm.
  To install another build, name its tarball with ${setting}.`
}

export function addProvider(program: Command): void {
  const provider = program.command('provider').description('Provision hosts for a cluster with Vagrant or over SSH')
  const vagrant = provider
    .command('vagrant')
    .description('Generate a Vagrantfile for VMs that are ready for "quorate init" and "quorate join"')
    .option('--control-planes <count>', 'Number of control plane VMs', count, 3)
    .option('--workers <count>', 'Number of worker VMs', count, 2)
    .option(
      '--box <name>',
      `Name of a Debian or Ubuntu box from "vagrant box list". With libvirt, the default is ${defaultBoxes.libvirtBox}`,
      oneLine,
      defaultBoxes.box,
    )
    .option(
      '--box-url <url>',
      'URL or path of a .box file or of box metadata. Required unless Vagrant already has the box. For metadata, also pass its box name with --box',
      oneLine,
    )
    .option('--network <prefix>', "First three octets of the VMs' private network", '192.168.56')
    .option('--cpus <count>', 'Number of CPUs for each VM', count, 2)
    .option('--memory <MiB>', 'Memory for each VM, in MiB', count, 2048)
    .option(
      '--package <spec>',
      'Quorate tarball (.tgz, relative to --dir) or another npm package spec for each VM to install (default: the running copy of Quorate)',
    )
    .option('--dir <dir>', 'Directory to write the Vagrantfile, provision.sh and the Quorate tarball to', '.')
    .option('--force', 'Overwrite existing files')
    .addHelpText('after', installHelp('--package'))
    .action(runVagrant)
  withExamples(vagrant, [
    ['quorate provider vagrant --box-url https://example.com/debian-12.box', 'Define three control plane VMs and two workers'],
    ['quorate provider vagrant --box my-debian --control-planes 1 --workers 1 --dir lab', 'Define two VMs in "lab" from an installed box'],
  ])
  const ssh = provider
    .command('ssh')
    .description('Create a cluster on existing hosts over SSH. Run it again to resume after a failure or to add hosts')
    .argument('[file]', 'File that lists the hosts, in the format that --example prints', 'hosts.yaml')
    .option('--example', 'Print an example hosts file and exit')
    .option('--kubeconfig <file>', 'Kubeconfig file to add the cluster to. With --reset, it identifies the cluster to delete', 'kubeconfig')
    .option('--reset', 'Delete the cluster by running "quorate reset --force" on every host')
    .addHelpText('after', installHelp('"package" in the hosts file'))
    .action(runSsh)
  withExamples(ssh, [
    ['quorate provider ssh --example > hosts.yaml', 'Create a hosts file that you can edit'],
    ['quorate provider ssh hosts.yaml', 'Create the cluster'],
    ['quorate provider ssh hosts.yaml --reset', 'Delete the cluster'],
  ])
}

interface VagrantFlags {
  readonly controlPlanes: number
  readonly workers: number
  readonly box: string
  readonly boxUrl?: string
  readonly network: string
  readonly cpus: number
  readonly memory: number
  readonly package?: string
  readonly dir: string
  readonly force?: true
}

function runVagrant({ memory, package: specified, dir, force, ...flags }: VagrantFlags, command: Command): void {
  const warnings = checkLayout({ ...flags, memoryMiB: memory })
  const { spec, file, warning } = specified
    ? specifiedPackage(specified, dir)
    : shippedPackage(`quorate-${packageVersion}.tgz`, packRunningCopy())
  const impliedBoxes = flags.boxUrl ? { box: boxNameFor(flags.boxUrl) } : defaultBoxes
  const boxes = command.getOptionValueSource('box') === 'default' ? impliedBoxes : { box: flags.box }
  if (boxes === defaultBoxes) warnings.push(boxRequest)
  const options: VagrantOptions = { ...flags, ...boxes, memoryMiB: memory, packageSpec: spec, nodeVersion: process.version }
  const files = { Vagrantfile: vagrantfile(options), 'provision.sh': provisionScript(options), ...(file && { [file.name]: file.content }) }
  const there = Object.keys(files).filter((name) => existsSync(join(dir, name)))
  if (there.length > 0 && !force)
    throw new QuorateError('FileExists', `${resolve(dir)} already contains ${there.join(', ')}`, {
      remedy: 'Pass --force to overwrite, or choose a different directory with --dir.',
    })
  for (const [name, content] of Object.entries(files)) writeFileAtomically(join(dir, name), content, { mode: 0o644 })
  for (const text of [...warnings, warning]) if (text) printWarning(text)
  console.log(
    `Wrote ${Object.keys(files).join(', ')} to ${resolve(dir)}. To create the cluster, run these commands in that directory:\n\n${vagrantSteps(options)}`,
  )
}

async function runSsh(
  path: string,
  { example, kubeconfig, reset }: { example?: true; kubeconfig: string; reset?: true },
  command: Command,
): Promise<void> {
  if (example) return void process.stdout.write(exampleHostsFile)
  const file = readHostsFile(readText(path), path)
  if (!reset && command.getOptionValueSource('kubeconfig') === 'default') checkKubeconfigOutput(kubeconfig, file)
  // A damaged file is reported before any host is changed.
  const known = clustersOn(file, existingKubeconfig(kubeconfig))
  const specified = !reset && file.package && isTarballPath(file.package) ? readTarball(file.package) : file.package
  const controlDir = makeControlDir()
  const hosts = [...file.controlPlanes, ...file.workers]
  const deps = {
    remotes: new Map(hosts.map((host) => [host.name, sshRemote(host, file.ssh, controlDir)])),
    version: packageVersion,
    build: buildOf(specified),
    hostPackage: () => specified ?? packRunningCopy(),
    provision: (packageSpec: string) => provisionScript({ nodeVersion: process.version, packageSpec }),
    saveKubeconfig: (text: string) => addCluster(kubeconfig, text),
    print: (host: string, line: string) => console.log(`${host.padEnd(Math.max(...hosts.map(({ name }) => name.length)))} ${line}`),
  }
  try {
    if (reset) {
      for (const cluster of await removeCluster(file, { path: kubeconfig, clusters: known }, deps)) await dropCluster(kubeconfig, cluster)
      return
    }
    await installCluster(file, deps)
    console.log(sh`\nThe cluster has ${hosts.length} nodes. To use it, run:\n  export KUBECONFIG=${resolve(kubeconfig)}`)
  } finally {
    if (controlDir) rmSync(controlDir, { recursive: true, force: true })
  }
}

function packRunningCopy(): Uint8Array {
  return packInstallation(runningPackage())
}

function buildOf(specified: Uint8Array | string | undefined): string | undefined {
  if (typeof specified === 'string') return undefined
  return specified ? tarballDigest(specified) : packageDigest(runningPackage())
}

function count(text: string): number {
  const value = Number(text)
  if (!Number.isInteger(value) || value < 0) throw new QuorateError('BadUsage', `${JSON.stringify(text)} is not a non-negative integer`)
  return value
}

function oneLine(text: string): string {
  if (text === '' || hasControls(text)) throw new InvalidArgumentError('Expected a non-empty value without control characters.')
  return text
}
