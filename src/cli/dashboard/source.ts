/** Selects the cluster that the dashboard shows, and connects the dashboard with the doctor and the local cluster's hosts. */
import { QuorateError } from '../../base/errors.js'
import { readTextFileIfPresent } from '../../base/node/text-file.js'
import { accessTransport, userAgentOf } from '../../client/kubeconfig/connect.js'
import { type ContextAccess, readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import { restClient } from '../../client/rest-client.js'
import type { ApiAccess, DashboardSource, LocalSource } from '../../dashboard/source.js'
import type { Diagnosis } from '../../doctor/diagnose.js'
import { BalancerLog } from '../../local/providers/processes/balancer-log.js'
import { listClusterNames } from '../../local/home/cluster-state.js'
import { impliedClusterName, type LocalContext } from '../../local/context.js'
import { operationsFor, usesHosts } from '../../local/operations.js'
import { clusterPaths } from '../../local/home/paths.js'
import { KeptConnections } from '../../local/providers/processes/probes.js'
import { balancerCheckInterval, balancerProcess } from '../../local/providers/processes/process-specs.js'
import { accessOf, connectionDeps, localClusterOf, type TargetFlags } from '../doctor/target.js'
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
  const name = localClusterOf(context, access)
  // A context of another cluster can have the same name, and the controls must never act on the wrong cluster.
  const own = name === undefined ? undefined : await accessOf(context, { cluster: name })
  if (name !== undefined && own?.server === access.server && own.ca === access.ca) return localSource(context, name, own)
  const fixed = apiAccess(context, access)
  // The context is named, so that the doctor stays on this cluster if the user switches to another one.
  const target = [`--context=${access.name}`, ...(flags.kubeconfig === undefined ? [] : [`--kubeconfig=${flags.kubeconfig}`])]
  return {
    name: access.name,
    clock: context.clock,
    access: () => fixed,
    diagnose: (signal) => runCommand<Diagnosis>(context, ['doctor', ...target], signal),
    close: () => undefined,
  }
}

function apiAccess(context: LocalContext, access: ContextAccess): ApiAccess {
  return {
    server: new URL(access.server).origin,
    connect: () => restClient(accessTransport(access, connectionDeps(context)), { userAgent: userAgentOf('quorate-dashboard') }),
  }
}

function localSource(context: LocalContext, name: string, first: ContextAccess): OpenSource {
  const operations = operationsFor(context, name)
  const paths = clusterPaths(context.home, name)
  const isLab = usesHosts(context, name)
  const kept = new KeptConnections()
  const balancerLog = new BalancerLog(paths.log(balancerProcess))
  const cluster = `--cluster=${name}`
  const local: LocalSource = {
    isLab,
    hosts: () => operations.probes(context, name, kept),
    balancer: isLab ? undefined : { checkInterval: balancerCheckInterval, dropped: () => balancerLog.dropped() },
    async logs(target, tail) {
      const lines: string[] = []
      await operations.logs(context, name, {
        target,
        tail,
        follow: false,
        signal: AbortSignal.timeout(5_000),
        write: (text) => lines.push(text),
      })
      return lines.join('')
    },
    async control(verb, subject) {
      const target = verb === 'heal' ? [] : [`${subject.kind === 'Zone' ? '--zone=' : ''}${nameArgument(subject.name)}`]
      const { message } = await runCommand<{ message?: string }>(context, [verb, ...target, cluster])
      return message ?? (verb === 'heal' ? 'Reconnected all nodes.' : `Isolated ${subject.name}.`)
    },
    drills: drillsOf(context, name),
  }
  return {
    name,
    clock: context.clock,
    access: followedAccess(context, paths.kubeconfig, first),
    diagnose: (signal) => runCommand<Diagnosis>(context, ['doctor', cluster], signal),
    local,
    close() {
      kept.close()
      balancerLog.close()
    },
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
