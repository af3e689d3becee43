/**
 * Serves the kubelet's gRPC Pods API (KEP-4188), from which agents on the node read its pods without the API server. The permissions of
 * the socket are its only access control.
 */
import { join } from 'node:path'
import { encodeBareProtobuf } from '../../api/codec/protobuf.js'
import { sameJson } from '../../api/same-json.js'
import { kindSchema, type StructSchema } from '../../api/schema/schema.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { GrpcServer } from '../../base/node/grpc/listen.js'
import { type Call, type CallHandlers, type Method, serveGrpc } from '../../base/node/grpc/server.js'
import { grpcCode, RpcHandlerError } from '../../base/node/grpc/status.js'
import { bytes, int, message, repeatedBytes, string } from '../../base/proto-messages.js'
import type { Kubelet } from '../kubelet.js'
import type { PodRecord } from '../worker/pod-record.js'

const getRequest = message({ podUID: string(1) })
const getResponse = message({ pod: bytes(1) })
const listResponse = message({ pods: repeatedBytes(1) })
const watchEvent = message({ type: int(1), pod: bytes(2) })
const eventType = { added: 1, modified: 2, deleted: 3, initialSyncComplete: 4 } as const
/** A watch ends when this many changes have been sent to a client that does not read. */
const unreadEventsMax = 100

type Source = Pick<Kubelet, 'workers' | 'synced'>

export function servePodsApi(rootDir: string, kubelet: Source): Promise<GrpcServer> {
  const list = async (): Promise<Uint8Array> => listResponse.encode({ pods: podsOf(kubelet).map(encodePod) })
  const get = async (request: Uint8Array): Promise<Uint8Array> => {
    const { podUID } = getRequest.decode(request)
    const pod = podsOf(kubelet).find(({ metadata }) => metadata.uid === podUID)
    if (!pod) throw new RpcHandlerError(grpcCode.notFound, `pod with UID ${podUID} not found`)
    return getResponse.encode({ pod: encodePod(pod) })
  }
  const methods = new Map<string, Method>([
    ['/v1alpha1.Pods/ListPods', { unary: list }],
    ['/v1alpha1.Pods/GetPod', { unary: get }],
    ['/v1alpha1.Pods/WatchPods', { stream: (call) => watchPods(kubelet, call) }],
  ])
  return serveGrpc(methods, { path: join(rootDir, 'pods-api/pods-api.sock') })
}

function watchPods(kubelet: Source, call: Call): CallHandlers {
  const sent = new Map<string | undefined, Pod>()
  let unread = 0
  let unsubscribe: (() => void) | undefined
  call.onDrain = () => {
    unread = 0
  }
  const send = (type: number, pod?: Pod): boolean => call.send(watchEvent.encode({ type, ...(pod && { pod: encodePod(pod) }) }))
  const sendChange = (type: number, pod: Pod): void => {
    if (send(type, pod) || ++unread < unreadEventsMax) return
    unsubscribe?.()
    call.end(new RpcHandlerError(grpcCode.resourceExhausted, 'the client is reading watch events too slowly'))
  }
  const onSync = (record: PodRecord): void => {
    const pod = podOf(record)
    const { name, namespace, uid } = pod.metadata
    const before = sent.get(uid)
    if (!kubelet.workers.get(record.uid)) {
      if (sent.delete(uid)) sendChange(eventType.deleted, { metadata: { name, namespace, uid } })
    } else if (!sameJson(before, pod)) {
      sent.set(uid, pod)
      sendChange(before ? eventType.modified : eventType.added, pod)
    }
  }
  return {
    message() {
      if (unsubscribe) return
      for (const pod of podsOf(kubelet)) {
        sent.set(pod.metadata.uid, pod)
        send(eventType.added, pod)
      }
      send(eventType.initialSyncComplete)
      unsubscribe = kubelet.workers.subscribe(onSync)
    },
    closed: () => unsubscribe?.(),
  }
}

/** Returns the pods in the order of their UIDs. Throws until all of them are known. */
function podsOf(kubelet: Source): Pod[] {
  if (!kubelet.synced) throw new RpcHandlerError(grpcCode.failedPrecondition, 'Kubelet is initializing')
  return [...kubelet.workers.records()].sort((a, b) => (a.uid < b.uid ? -1 : 1)).map(podOf)
}

/** Prefers the status that the kubelet has computed but not yet written. */
function podOf({ pod, apiPod, status }: PodRecord): Pod {
  return { ...pod, status: status ?? apiPod?.status ?? { phase: 'Pending' } }
}

function encodePod(pod: Pod): Uint8Array {
  return encodeBareProtobuf(kindSchema({ group: '', version: 'v1', kind: 'Pod' }) as StructSchema, pod)
}
