/** `quorate reset` reverts the changes of `init` or `join` on this host. */
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { loadReset } from '../../adm/config/load.js'
import { withHostLock } from '../../adm/machine/host-lock.js'
import { findPhase, runPhases } from '../../adm/phases/phase.js'
import { umountOptions } from '../../adm/phases/reset/mounts.js'
import { resetPhases } from '../../adm/phases/reset/reset.js'
import { realClock } from '../../base/real-clock.js'
import { withExamples } from '../../component-base/help-examples.js'
import { askConfirmation } from './confirm.js'
import { chosenCriSocket, criSocketOption } from './cri-socket.js'
import {
  configOption,
  configSource,
  dryRunOption,
  addIgnoredOptions,
  ignoredErrorsOption,
  listOption,
  rootfsOption,
  verbosityOption,
} from './options.js'
import { printWarning } from './output.js'
import { addPhases } from './phase-commands.js'
import { machineOf } from './dry-run.js'

interface ResetFlags {
  readonly config?: string
  readonly rootfs?: string
  readonly certDir?: string
  readonly cleanupTmpDir?: true
  readonly force?: true
  readonly skipPhases?: string[]
  readonly criSocket?: string
  readonly dryRun?: true
  readonly ignorePreflightErrors?: string[]
}

export function addReset(program: Command): void {
  const reset = withFlags(
    program.command('reset').description('Revert the changes that "quorate init" or "quorate join" made to this host'),
  )
    .addOption(listOption('--skip-phases <phases>', 'Comma-separated phases to skip, such as remove-etcd-member'))
    .action((flags: ResetFlags) => run(undefined, flags))
  withExamples(reset, [
    ['quorate reset', 'Reset this host after a confirmation prompt'],
    ['quorate reset --dry-run', 'Show what would be removed'],
    ['quorate reset --force', 'Reset this host without a prompt'],
  ])
  addPhases(reset, resetPhases, { withFlags, run: (path, _, flags: ResetFlags) => run(path, flags) })
}

function withFlags(command: Command): Command {
  // Unlike kubeadm, this command reads the node's configuration from the host, so it ignores --kubeconfig.
  return addIgnoredOptions(command, '--kubeconfig <file>')
    .addOption(configOption())
    .addOption(rootfsOption())
    .addOption(verbosityOption())
    .option('--cert-dir <dir>', 'Directory that contains the certificates to delete (default: /etc/kubernetes/pki)')
    .option('--cleanup-tmp-dir', 'Also delete /etc/kubernetes/tmp, which holds the backups made during upgrades')
    .addOption(criSocketOption())
    .option(
      '-f, --force',
      'Skip the confirmation prompt, and continue even if etcd would be left without quorum. The last copy of the data is still set aside',
    )
    .addOption(dryRunOption())
    .addOption(ignoredErrorsOption())
}

async function run(path: string | undefined, flags: ResetFlags): Promise<void> {
  const source = configSource(flags.config)
  const { reset: given, warnings } = loadReset(source)
  const criSocket = await chosenCriSocket(flags, source, 'ResetConfiguration', path)
  warnings.forEach(printWarning)
  const launcher = { node: process.execPath, entry: resolve(process.argv[1] as string) }
  const print = (line: string) => console.log(line)
  const dryRun = flags.dryRun === true || given.dryRun === true
  const { files, service } = machineOf(flags.rootfs, launcher, { dryRun, print })
  const force = flags.force === true || given.force === true
  const skipped = [...(given.skipPhases ?? []), ...(flags.skipPhases ?? [])]
  const context = {
    reset: {
      ...given,
      ...(flags.certDir ? { certificatesDir: flags.certDir } : {}),
      ...(criSocket ? { criSocket } : {}),
      ...(flags.cleanupTmpDir ? { cleanupTmpDir: true } : {}),
    },
    umountOptions: umountOptions(given.unmountFlags),
    files,
    launcher,
    clock: realClock(),
    service,
    dryRun,
    print,
    ignoredErrors: [...(given.ignorePreflightErrors ?? []), ...(flags.ignorePreflightErrors ?? [])],
    force,
    removesMember: path === undefined ? !skipped.includes('remove-etcd-member') : path !== 'cleanup-node',
    confirmed: async () => force || askConfirmation('[reset] Are you sure you want to proceed? [y/N]: '),
  }
  await withHostLock(context, async () => {
    if (path === undefined) await runPhases(resetPhases, context, skipped)
    else await runPhases([findPhase(resetPhases, path)], context)
  })
}
