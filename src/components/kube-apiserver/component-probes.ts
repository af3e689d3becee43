/** What `kubectl get componentstatuses` asks: the scheduler and the controllers beside this API server, and each member of its store. */
import type { ComponentProbes } from '../../apiserver/virtual/component-statuses.js'
import { messageOf } from '../../base/errors.js'
import { networkProbe } from '../../kubelet/runtimes/native/network-probe.js'
import type { HostedDeps } from '../../client/hosted.js'
import { openStore, type StoreAddress } from './store-address.js'

const timeoutMs = 20_000

export function componentProbes({ hostedHealth }: HostedDeps, store: StoreAddress): ComponentProbes {
  const beside = (component: string, port: number) => async () => {
    // Whoever runs in this process may listen on another port than upstream's.
    const network = networkProbe({ hosted: () => hostedHealth?.find(component) })
    const target = { container: { name: component }, podIp: '127.0.0.1', uid: '', timeoutMs }
    try {
      await network.probe({ ...target, kind: 'Readiness', probe: { httpGet: { scheme: 'HTTPS', port, path: '/healthz' } } })
      return { status: 'True', message: 'ok' }
    } catch (error) {
      return { status: 'False', message: messageOf(error) }
    } finally {
      network.close()
    }
  }
  const member = (server: string) => async () => {
    const opened = await openStore({ ...store, servers: [server], compactionIntervalMs: 0 })
    try {
      await opened.ping()
      return { status: 'True', message: 'ok' }
    } finally {
      await opened.close()
    }
  }
  return {
    'controller-manager': beside('kube-controller-manager', 10_257),
    scheduler: beside('kube-scheduler', 10_259),
    ...Object.fromEntries(store.servers.map((server, index) => [`etcd-${index}`, member(server)])),
  }
}
