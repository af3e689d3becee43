import type { Check } from '../../check.js'
import { processSubject, subjectOf } from '../../subject.js'
import { componentOf, staticPods } from './components.js'

/** Every cluster has this Service for its API servers. */
const apiServer = { kind: 'Service', namespace: 'default', name: 'kubernetes' }

/** What the API server that answers says of itself; behind a load balancer the others may be well. */
export const apiHealth: Check = {
  id: 'api-health',
  area: 'control-plane',
  title: 'an API server that fails its readiness checks (/readyz)',
  async run(cluster) {
    const { status, body } = await cluster.text('/readyz?verbose')
    const failed = status === 200 ? [] : [...body.matchAll(/^\[-\](\S+) (.*)$/gm)]
    if (failed.length === 0) return []
    const names = failed.map(([, name = '']) => name)
    const isStore = names.some((name) => name.startsWith('etcd'))
    const members = isStore ? (await staticPods(cluster)).filter((pod) => componentOf(pod) === 'etcd') : []
    return [
      {
        cause: `the API server is not ready: ${isStore ? 'it cannot reach etcd' : `/readyz fails for ${names.join(', ')}`}`,
        about: [apiServer],
        because: [...members.map((pod) => subjectOf('Pod', pod)), ...(isStore ? [processSubject('store')] : [])],
        evidence: failed.map(([line]) => line),
        remedy: isStore
          ? 'Check that etcd is running, has quorum and is not slowed by its disk. Find its container and read its log: crictl ps -a --name etcd'
          : 'If the API server has just started, wait a minute. Otherwise, read its log: kubectl logs -n kube-system -l component=kube-apiserver',
      },
    ]
  },
}
