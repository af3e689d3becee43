/** Decides what the doctor examines: a cluster with the hosts that it can see, or only hosts if there is no kubeconfig. */
import { QuorateError } from '../../base/errors.js'
import { escapeLine } from '../../base/terminal-text.js'
import type { ClusterAccess, ContextAccess } from '../../client/kubeconfig/read-kubeconfig.js'
import { readBundle, writeBundle } from '../../doctor/bundle/format.js'
import { collectBundle } from '../../doctor/bundle/record.js'
import { diagnoseBundle } from '../../doctor/bundle/replay.js'
import type { Diagnosis } from '../../doctor/verdict/diagnose.js'
import { type ExamineOptions, examineCluster, examineHosts, type DoctorTarget } from '../../doctor/run/doctor.js'
import type { Host } from '../../doctor/host/host.js'
import { localHosts } from '../../doctor/run/local-hosts.js'
import { destinationsOf } from '../../doctor/host/ssh.js'
import { openCluster } from '../../local/clusters.js'
import type { LocalContext } from '../../local/context.js'
import type { TestAccess } from '../../test-pods/scratch.js'
import { withFallback } from './fallback.js'
import { withProgress } from './progress.js'
import { isThisMachineANode, mergeHosts, thisMachine, withSshHosts } from './real-hosts.js'
import { accessOf, clientOf, kubectlTargetOf, patientOf, type TargetFlags } from './target.js'
import { withTestAccess } from './test-access.js'
import { kubeconfigPath } from '../../adm/kubeconfigs/kubeconfigs.js'

export interface ExamineFlags extends TargetFlags {
  readonly namespace?: string
  readonly ssh?: readonly string[]
  readonly complete?: true
  readonly probe?: true
  readonly readSecrets?: true
  readonly showValues?: true
  readonly image?: string
  readonly bundle?: string
}

/** Returns the diagnosis, and the display name of the cluster or hosts. */
export async function examineTarget(context: LocalContext, given: ExamineFlags): Promise<{ name: string; diagnosis: Diagnosis }> {
  if (given.image !== undefined && !given.probe)
    throw new QuorateError('BadUsage', '--image works only with --probe', { remedy: 'Add --probe, or omit --image.' })
  const destinations = destinationsOf(given.ssh ?? [])
  const { flags, access } = await findAccess(context, given)
  const options = (): ExamineOptions => ({ nowMs: context.clock.now(), ...(flags.namespace ? { namespace: flags.namespace } : {}) })
  return withSshHosts(destinations, async (remote) => {
    if (!access) {
      const machines = withHosts(await reachableHosts(context, flags), remote)
      const name = flags.cluster ?? machines.hosts.map(({ node }) => node).join(', ')
      return {
        name,
        diagnosis: await (flags.bundle !== undefined
          ? collect(context, flags.bundle, name, { machines }, options())
          : examineHosts(machines, options())),
      }
    }
    const patient = await patientOf(context, access)
    try {
      const { name } = access
      const target = { ...patient, machines: withHosts(patient.machines, remote) }
      const aimed = {
        ...options(),
        showsValues: flags.showValues,
        isComplete: flags.complete,
        target: await kubectlTargetOf(context, flags, access),
      }
      const connect = (route: ClusterAccess) => clientOf(context, { ...access, ...route }, 'quorate-doctor')
      return await withFallback(target, connect, async (examined, route) => {
        if (flags.bundle !== undefined) return { name, diagnosis: await collect(context, flags.bundle, name, examined, aimed) }
        const examine = (probe?: TestAccess) =>
          withProgress(context.clock, process.stderr, (onProgress) =>
            examineCluster(examined, { ...aimed, probe, readsSecrets: flags.readSecrets, onProgress }),
          )
        return { name, diagnosis: await (flags.probe ? withTestAccess(context, { ...access, ...route }, flags.image, examine) : examine()) }
      })
    } finally {
      await patient.client.close()
    }
  })
}

/**
 * Returns the access to the cluster, if there is one, with the flags that select it. On a control plane host, a user without a kubeconfig
 * gets the administrator's, if that file is readable.
 */
async function findAccess(context: LocalContext, flags: ExamineFlags): Promise<{ flags: ExamineFlags; access?: ContextAccess }> {
  try {
    return { flags, access: await accessOf(context, flags) }
  } catch (error) {
    if (!(error instanceof QuorateError && error.code === 'KubeconfigMissing')) throw error
    const isSelected = flags.cluster ?? flags.kubeconfig ?? flags.context ?? context.kubeconfigVariable
    const withAdmin = { ...flags, kubeconfig: kubeconfigPath('admin') }
    // The host checks report a file that is damaged.
    const access = isSelected ? undefined : await accessOf(context, withAdmin).catch(() => undefined)
    if (access) return { flags: withAdmin, access }
    if (canRunWithoutKubeconfig(context, flags)) return { flags }
    throw error
  }
}

const contentsNote = `Variables, arguments, ConfigMap values, logs and host files are redacted, except for the parts that checks need.
It still contains names, addresses, certificates, common words and short numbers, so a password from a Secret that equals one of these can remain.
Review the file before you share it. The report below shows more of the logs than the file does.`

async function collect(
  { clock }: LocalContext,
  path: string,
  ...[name, target, options]: Parameters<typeof collectBundle>
): Promise<Diagnosis> {
  const { diagnosis, bundle } = await withProgress(clock, process.stderr, (onProgress) =>
    collectBundle(name, target, { ...options, onProgress }),
  )
  writeBundle(path, bundle)
  console.error(`Wrote ${escapeLine(path)}. ${contentsNote}`)
  const checks = [...new Set(bundle.gaps?.map(({ check }) => check))]
  if (checks.length > 0)
    console.error(`These checks need redacted values, so --from-bundle lists them as not checked: ${checks.join(', ')}`)
  return diagnosis
}

/** Diagnoses the file of an earlier run instead of a cluster. */
export async function examineBundle(path: string): Promise<{ name: string; diagnosis: Diagnosis; nowMs: number }> {
  const bundle = readBundle(path)
  const diagnosis = await diagnoseBundle(bundle, path)
  return { name: bundle.name, diagnosis, nowMs: bundle.nowMs }
}

/** Returns whether the doctor can run without a kubeconfig. Flags that refer to a context, a namespace, Secrets or test pods require one. */
function canRunWithoutKubeconfig(
  context: LocalContext,
  { cluster, kubeconfig, context: chosen, namespace, ssh, probe, readSecrets }: ExamineFlags,
): boolean {
  if ((kubeconfig ?? chosen ?? namespace ?? probe ?? readSecrets) !== undefined) return false
  return cluster === undefined ? ssh !== undefined || isThisMachineANode() : openCluster(context, cluster).capabilities.hosts
}

async function reachableHosts(context: LocalContext, { cluster }: ExamineFlags): Promise<DoctorTarget['machines']> {
  if (cluster !== undefined) return localHosts(openCluster(context, cluster), context.clock)
  return { hosts: isThisMachineANode() ? [await thisMachine()] : [], shared: [] }
}

function withHosts(machines: DoctorTarget['machines'], remote: readonly Host[]): DoctorTarget['machines'] {
  return { ...machines, hosts: mergeHosts(machines.hosts, remote) }
}
