/**
 * `reset` reverts the changes that `init` and `join` made to this host. It tolerates missing parts, so it also works after a failed `init`
 * or an earlier reset.
 */
import { readIfPresent } from '../../../base/node/files.js'
import { runProgram } from '../../../base/node/run-program.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { removeIptablesChains } from '../../../kubelet/host/iptables-chains.js'
import type { ResetConfiguration } from '../../config/types.js'
import { stateDirectory } from '../../endpoint/manifests.js'
import { manifestDirectory } from '../../manifests/manifests.js'
import { socketPath } from '../../machine/cri-socket.js'
import type { NodeFiles } from '../../machine/node-files.js'
import { unfinishedSetupPath, unfinishedUpgradePath } from '../../machine/unfinished.js'
import type { Clock } from '../../../base/clock.js'
import { warning } from '../../../base/warning.js'
import { clusterDataIn, packagedDataPath } from '../../etcd/data-directory.js'
import { memberService } from '../../etcd/etcd-service.js'
import { memberServicePath, ownMember } from '../../etcd/own-member.js'
import { hasSystemd } from '../../service/choose.js'
import { removeComponentUnits } from '../../service/component-units.js'
import { stopComponents } from '../../service/components.js'
import type { KubeletService } from '../../service/kubelet-service.js'
import type { Launcher } from '../../service/machine-service.js'
import { tasks } from '../../timers/tasks.js'
import { removeTimers } from '../../timers/units.js'
import { backupLines, deleteBackups, keptBackupLines } from './backups.js'
import { type Departure, leaveCluster, planDeparture } from './etcd-member.js'
import { departureOf, encryptionFileOf, etcdDataDir, etcdDirectory, type Fate, fateLines, fateOf, saferOf } from './fate.js'
import { hasPodProcesses, removeIfEmpty, removePodCgroups } from './leftovers.js'
import { mountsUnder } from './mounts.js'
import { removeSandboxes } from './sandboxes.js'
import { setAside, setAsideAdvice } from './set-aside.js'
import { kubeadmContinues, phaseLine, runChecks } from '../../preflight/check.js'
import { privilegedCheck } from '../../preflight/init-checks.js'
import { thisMachine } from '../../preflight/machine.js'
import type { Phase, PhaseContext } from '../phase.js'

export interface ResetContext extends PhaseContext {
  readonly reset: ResetConfiguration
  readonly umountOptions: readonly string[]
  readonly files: NodeFiles
  readonly service: KubeletService
  readonly launcher: Launcher
  readonly clock: Clock
  /** Returns true with --force, or if the user confirms the prompt. */
  confirmed(): Promise<boolean>
  /** Set by --force. The host is reset even if etcd needs its member for quorum. */
  readonly force: boolean
  readonly ignoredErrors: readonly string[]
  /** False if the user has left out the phase that removes the etcd member. */
  readonly removesMember: boolean
  /** Set by the first phase that checks the cluster. */
  fate?: Fate
}

/** The directories that belong only to the kubelet. */
const stateDirectories = ['/var/lib/kubelet', '/var/lib/dockershim', '/var/run/kubernetes', '/var/log/pods', '/var/log/containers']
/** The pod network's IP address allocations. */
const networkState = '/run/quorate-network'
/** The directories that the container runtime and its CNI plugins create for pods. */
const runtimeDirectories = ['/run/netns', '/var/lib/cni/results', '/var/lib/cni']
const unitSettings = '/run/systemd/system.control'
const kubeconfigs = ['admin', 'super-admin', 'kubelet', 'bootstrap-kubelet', 'controller-manager', 'scheduler']
/** The components that leave rules, routes and interfaces in the kernel, and remove them with --cleanup. */
const cleaners = ['kube-proxy', 'network']

/** kubeadm also continues after a step that fails, and never removes rules, routes or slices. */
function resetWarning(text: string): string {
  return phaseLine('reset', warning(text, kubeadmContinues))
}

export const resetPhases: readonly Phase<ResetContext>[] = [
  {
    name: 'preflight',
    description: 'Run reset pre-flight checks',
    async run(context) {
      const { print, confirmed, files, ignoredErrors, dryRun } = context
      const { warnings } = await runChecks([privilegedCheck], { machine: thisMachine(files) }, ignoredErrors)
      for (const line of warnings) print(`\t${line}`)
      const departure = await departureOf(context, planDeparture)
      if (context.removesMember) assertNotBlocked(context, departure)
      context.fate = await fateOf(context, departure)
      for (const line of [...fateLines(context.fate), ...backupLines(files, context.fate)]) print(`[reset] ${line}`)
      if (dryRun) return
      print(resetWarning('Changes made to this host by "init" or "join" will be reverted.'))
      if (await confirmed()) return
      throw new QuorateError('NotConfirmed', 'reset canceled: nothing was changed', {
        remedy: 'Answer "y" at the prompt, or pass --force.',
      })
    },
  },
  {
    name: 'remove-etcd-member',
    description: 'Remove the local etcd member from the etcd cluster',
    when: ({ files }) => ownMember(files) !== undefined,
    would: () => 'remove the local etcd member from the etcd cluster',
    async run(context) {
      const { print } = context
      print('[reset] Removing the local etcd member from the etcd cluster')
      // The cluster may have changed while the prompt was open.
      const departure = await departureOf(context, leaveCluster)
      assertNotBlocked(context, departure)
      context.fate = saferOf(context.fate, await fateOf(context, departure))
      if (departure.blocker === undefined) return
      print(resetWarning(`the etcd member was not removed: ${departure.blocker}`))
      print('[reset] If the cluster has other members, run "quorate etcd member remove NAME --delete-node" on one of them')
    },
  },
  {
    name: 'cleanup-node',
    description: 'Stop the kubelet and delete the pods, network configuration and files of this node',
    would: ({ files, reset }) =>
      [
        'remove the kubelet service, the timers, all pods, and the nftables rules, routes, network interfaces and mounts of this node',
        `[dryrun] Would empty ${[manifestDirectory, reset.certificatesDir, ...stateDirectories, etcdDataDir(files) ?? []].flat().join(', ')}`,
        ...(etcdDataDir(files) !== packagedDataPath && files.exists(packagedDataPath) ? [`[dryrun] Would keep ${packagedDataPath}`] : []),
        `[dryrun] Would remove ${kubeconfigs.map((name) => `/etc/kubernetes/${name}.conf`).join(', ')} and ${stateDirectory}`,
      ].join('\n'),
    async run(context) {
      const { print, files, service, reset } = context
      const dataDir = etcdDataDir(files)
      const encryptionFile = encryptionFileOf(files)
      const fate = context.fate ?? (await fateOf(context, await departureOf(context, planDeparture)))
      // These go first, so that no command resumes on a host that is partly reset.
      for (const path of [unfinishedSetupPath, unfinishedUpgradePath]) files.remove(path)
      await removeTimers(tasks, files)
      print('[reset] Stopping the kubelet service')
      await service.remove()
      await removeComponentUnits(files)
      await removeEtcdService(context)
      const arePodsGone = await removePods(context)
      await stopPodSlices(context)
      for (const name of cleaners) await clean(context, name)
      await removeIptablesChains().catch((error: unknown) =>
        print(resetWarning(`cannot remove the kubelet's iptables chains: ${messageOf(error).trim().replaceAll('\n', ': ')}`)),
      )
      const mounts = mountsUnder(readIfPresent('/proc/self/mountinfo') ?? '', files.locate('/var/lib/kubelet'))
      if (mounts.length > 0) print(`[reset] Unmounting ${mounts.length} mounted directories in "/var/lib/kubelet"`)
      for (const path of mounts) await runProgram('umount', [...context.umountOptions, path])
      // The manifests outlast this step, so that the next run finds the same data after an interruption.
      setAside(context, fate, dataDir, encryptionFile)
      deleteBackups(files, fate)
      if (dataDir !== undefined) deleteEtcdData(context, dataDir)
      if (ownMember(files)?.runsAs === 'service') files.remove(memberServicePath)
      print(`[reset] Deleting contents of directories: [${[manifestDirectory, '/var/lib/kubelet', reset.certificatesDir].join(' ')}]`)
      for (const directory of [manifestDirectory, reset.certificatesDir, ...stateDirectories]) files.empty(directory)
      print(`[reset] Deleting files: [${kubeconfigs.map((name) => `/etc/kubernetes/${name}.conf`).join(' ')}]`)
      for (const name of kubeconfigs) files.remove(`/etc/kubernetes/${name}.conf`)
      files.remove(stateDirectory)
      files.remove(networkState)
      removePodCgroups(files)
      removeIfEmpty(files, [
        reset.certificatesDir,
        manifestDirectory,
        ...stateDirectories,
        ...runtimeDirectories,
        dataDir ?? etcdDirectory,
        '/etc/kubernetes',
      ])
      if (reset.cleanupTmpDir) files.remove('/etc/kubernetes/tmp')
      for (const line of [...setAsideAdvice(context, dataDir), ...keptBackupLines(files)]) print(`[reset] ${line}`)
      const outcome = arePodsGone
        ? 'This host has been reset.'
        : 'The files of this node are deleted, but its pods may still be running. Fix the container runtime, then run "quorate reset" again.'
      print(`\n${outcome} User kubeconfig files ($HOME/.kube/config) and third-party CNI configuration (/etc/cni/net.d) were not removed.`)
    },
  },
]

function assertNotBlocked({ force }: ResetContext, { blocker }: Departure): void {
  if (blocker === undefined || force) return
  throw new QuorateError('MemberNeeded', `cannot reset this host: ${blocker}. Nothing was changed`, {
    remedy:
      'Recover the other members first ("quorate doctor" shows how). To set the data aside and reset this host without removing its member from etcd, run "quorate reset --force".',
  })
}

export function deleteEtcdData({ files, print }: Pick<ResetContext, 'files' | 'print'>, dataDir: string): void {
  const paths = clusterDataIn(files, dataDir)
  if (paths.length > 0) print(`[reset] Deleting the etcd data in ${dataDir}`)
  for (const path of paths) files.remove(path)
  if (files.exists(packagedDataPath)) print(`[reset] Keeping ${packagedDataPath}, which belongs to the distribution's etcd package`)
}

/** Removes the service from a dedicated etcd host. */
async function removeEtcdService({ files, launcher, clock, print }: ResetContext): Promise<void> {
  const member = ownMember(files)
  if (member?.runsAs !== 'service') return
  print('[reset] Stopping the etcd service')
  await memberService(member, files, launcher, clock).remove()
}

/** Returns false if pods may remain. */
async function removePods({ reset, clock, print, files }: ResetContext): Promise<boolean> {
  if (files.kind(socketPath(reset.criSocket)) !== 'socket') {
    if (!hasPodProcesses(files)) return true
    print(resetWarning(`cannot remove the pods, because no container runtime listens at ${reset.criSocket}`))
    return false
  }
  // A graceful stop releases the virtual IP and the Leases. If it fails, the removal kills the containers or reports the cause.
  await stopComponents(reset.criSocket, clock).catch(() => undefined)
  try {
    const count = await removeSandboxes(reset.criSocket, clock)
    if (count > 0) print(`[reset] Removed ${count} pods from the container runtime`)
    return true
  } catch (error) {
    print(resetWarning(`cannot remove the pods from the container runtime: ${messageOf(error)}`))
    return false
  }
}

/** If only their cgroups are removed, the slices stay active, and the next kubelet cannot create them again. */
async function stopPodSlices({ files, print }: ResetContext): Promise<void> {
  // With --rootfs, systemctl would act on another system.
  if (files.locate('/run') !== '/run' || !hasSystemd(files)) return
  try {
    // This also stops the slices in it.
    await runProgram('systemctl', ['stop', 'kubepods.slice'])
    // systemd stores the limits of a slice here if the runtime started it before the kubelet did.
    for (const name of files.list(unitSettings)) if (/^kubepods(-.+)?\.slice\.d$/.test(name)) files.remove(`${unitSettings}/${name}`)
  } catch (error) {
    print(resetWarning(`cannot stop kubepods.slice: ${messageOf(error).trim().replaceAll('\n', ': ')}`))
  }
}

async function clean({ launcher, print }: ResetContext, component: string): Promise<void> {
  try {
    await runProgram(launcher.node, [launcher.entry, component, '--cleanup'])
  } catch (error) {
    // A host without nft or ip has nothing to clean up, so this is only a warning.
    print(resetWarning(`${component} --cleanup failed: ${messageOf(error).split('\n')[0] ?? ''}`))
  }
}
