/** The checks behind `kubectl get componentstatuses`: this host's scheduler and controller manager, and each member of the store. */
import type { ComponentProbes } from './component-statuses.js'
import { messageOf } from '../../base/errors.js'
import { openStore, type StoreAddress } from '../../storage/open-store.js'

/** `probe` rejects if the component on this host is unhealthy. */
export function componentProbes(store: StoreAddress, probe: (component: string, port: number) => Promise<void>): ComponentProbes {
  const local = (component: string, port: number) => async () => {
    try {
      await probe(component, port)
      return { status: 'True', message: 'ok' }
    } catch (error) {
      return { status: 'False', message: messageOf(error) }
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
    'controller-manager': local('kube-controller-manager', 10_257),
    scheduler: local('kube-scheduler', 10_259),
    ...Object.fromEntries(store.servers.map((server, index) => [`etcd-${index}`, member(server)])),
  }
}
