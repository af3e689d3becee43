/** Selects the cluster that the dashboard shows, and connects the dashboard with the doctor and the local cluster's hosts. */
import { QuorateError } from '../../base/errors.js'
import { readTextFileIfPresent } from '../../base/node/text-file.js'
import { accessTransport, commandTransport, userAgentOf } from '../../client/kubeconfig/connect.js'
import { type ContextAccess, readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import { restClient } from '../../client/rest-client.js'
import type { ApiAccess, DashboardSource, LocalSource } from '../../dashboard/source.js'
import type { Diagnosis } from '../../doctor/verdict/diagnose.js'
import { openCluster } from '../../local/clusters.js'
import type { LocalContext } from '../../local/context.js'
import { listClusterNames } from '../../local/home/cluster-state.js'
import { impliedClusterName } from '../../local/implied-cluster.js'
import { accessOf, connectionDeps, type TargetFlags } from '../doctor/target.js'
import { ownClusterOf } from '../own-cluster.js'
import { nameArgument, runCommand } from './child-command.js'
import { drillsOf } from './drills.js'

export interface OpenSource extends DashboardSource {
  close(): void
}

export async function openSource(context: LocalContext, flags: TargetFlags): Promise<OpenSource> {
  const access = await accessOf(context, flags).catch((error: unknown) => {
    const isUnspecified = (flags.cluster ?? flags.context ?? flags.kubeconfig) === undefined
    const canImply = isUnspecified && listClusterNames(context.home).length > 0
    if (!(canImply && error instanceof QuorateError && error.code === 'KubeconfigMissing')) throw error
    return accessOf(context, { cluster: impliedClusterName(context) })
  })
  const own = await ownClusterOf(context, access)
  if (own) return localSource(context, own.name, own.access)
  const fixed = apiAccess(context, access, commandTransport)
  // The context is named, so that the doctor stays on this cluster if the user switches to another one.
  const target = [`--context=${access.name}`, ...(flags.kubeconfig === undefined ? [] : [`--kubeconfig=${flags.kubeconfig}`])]
  return {
    name: access.name,
    clock: context.clock,
    access: () => fixed,
    ...readingCommands(context, target),
    close: () => undefined,
  }
}

/** Returns the commands that only read, and so work on any cluster. `target` has the flags that select it. */
function readingCommands(context: LocalContext, target: readonly string[]): Pick<DashboardSource, 'diagnose' | 'rehearse'> {
  return {
    diagnose: (signal) => runCommand<Diagnosis>(context, ['doctor', ...target], signal),
    rehearse: (unit, name, signal) =>
      runCommand(context, ['rehearse', ...target, '--no-proofs', `--lose=${unit}=${nameArgument(name)}`], signal),
  }
}

/** The default transport is for a local cluster: it leaves a paused API server as quickly as the cluster's components do. */
function apiAccess(context: LocalContext, access: ContextAccess, transportOf: typeof commandTransport = accessTransport): ApiAccess {
  return {
    server: new URL(access.server).origin,
    connect: () => restClient(transportOf(access, connectionDeps(context)), { userAgent: userAgentOf('quorate-dashboard') }),
  }
}

function localSource(context: LocalContext, name: string, first: ContextAccess): OpenSource {
  const cluster = openCluster(context, name)
  const flag = `--cluster=${name}`
  const local: LocalSource = {
    cluster,
    monitor: cluster.monitor(),
    control(verb, subject) {
      const target = verb === 'heal' ? [] : [`${subject.kind === 'Zone' ? '--zone=' : ''}${nameArgument(subject.name)}`]
      return runCommand<{ warning?: string }>(context, [verb, ...target, flag]).then(({ warning }) => warning)
    },
    drills: drillsOf(context, name),
  }
  return {
    name,
    clock: context.clock,
    access: followedAccess(context, cluster.paths.kubeconfig, first),
    ...readingCommands(context, [flag]),
    local,
    close: () => local.monitor.close(),
  }
}

/** Returns a function that returns the same access until the file's text changes. */
function followedAccess(context: LocalContext, kubeconfig: string, first: ContextAccess): () => ApiAccess {
  let known = { text: readTextFileIfPresent(kubeconfig), access: apiAccess(context, first) }
  return () => {
    try {
      const text = readTextFileIfPresent(kubeconfig)
      if (text !== known.text)
        known = {
          text,
          access: apiAccess(
            context,
            readKubeconfig(kubeconfig, (path) => path),
          ),
        }
    } catch {
      // The file is missing or incomplete while the cluster is deleted or recreated.
    }
    return known.access
  }
}
