/** Queries the store of a `quorate up` cluster whose nodes are directories, and so cannot run programs for the doctor. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '../../base/errors.js'
import type { ChannelTls } from '../../base/node/grpc/channel.js'
import type { Patient } from '../doctor.js'
import type { EtcdAnswer } from './control-plane/etcd/answer.js'
import { commandOn, type LocalContext, openCluster } from '../../local/context.js'
import { usesHosts } from '../../local/operations.js'
import { storeProcess, storeSocketOnNodes } from '../../local/providers/processes/process-specs.js'
import { maintenanceUrl } from '../../local/providers/processes/store/store-access.js'
import { MemberClient, memberFault } from '../../storage/etcd/member-client.js'
import { localContext } from '../../cli/local/context.js'

const timeoutMs = 2_000

/** Adds access to the store if the doctor cannot query it from the hosts. */
export function withStore(machines: Patient['machines']): Patient['machines'] {
  const { cluster } = machines
  const context = localContext()
  return cluster === undefined || usesHosts(context, cluster) ? machines : { ...machines, storeAnswers: () => answersOf(context, cluster) }
}

async function answersOf(context: LocalContext, name: string): Promise<readonly EtcdAnswer[]> {
  const { state, paths, processes } = openCluster(context, name)
  const isActive = (process: string) => processes.running(process) !== undefined && !processes.isPaused(process)
  if (state.store === 'embedded') {
    const answer = isActive(storeProcess) ? await query(context, maintenanceUrl(context, paths)) : { fault: 'the store is not running' }
    return [{ ...answer, url: `unix://${storeSocketOnNodes}`, node: storeProcess }]
  }
  const members =
    state.store === 'external' ? state.etcdMembers : state.controlPlanes.map(({ name, ports }) => ({ name, clientPort: ports.etcdClient }))
  return Promise.all(
    members.map(async ({ name: node, clientPort }) => {
      const url = `https://127.0.0.1:${clientPort}`
      // An external member has no client certificate of its own.
      const client = state.store === 'external' ? (state.controlPlanes[0]?.name ?? '') : node
      if (isActive(node)) return { ...(await query(context, url, join(paths.node(client), 'etc/kubernetes/pki/etcd'))), url, node }
      const startCommand = commandOn(name, `${processes.isPaused(node) ? 'resume' : 'start'} ${node}`)
      return { url, node, fault: 'its process is not running', startCommand }
    }),
  )
}

async function query({ clock }: LocalContext, url: string, pki?: string): Promise<Omit<EtcdAnswer, 'url'>> {
  let client: MemberClient
  try {
    client = new MemberClient({ url, clock, timeoutMs, ...(pki === undefined ? {} : { tls: tlsIn(pki) }) })
  } catch (error) {
    return { fault: messageOf(error), isUnknown: true }
  }
  try {
    const [status, members] = await Promise.all([client.status(), client.members()])
    return { status: { ...status, members } }
  } catch (error) {
    const fault = memberFault(error)
    return { fault, isUnknown: pki === undefined || /certificate|tls|ssl/i.test(fault) }
  } finally {
    client.close()
  }
}

function tlsIn(pki: string): ChannelTls {
  const read = (file: string) => readFileSync(join(pki, file), 'utf8')
  return { ca: read('ca.crt'), cert: read('healthcheck-client.crt'), key: read('healthcheck-client.key') }
}
