import { type Check, withReason } from '../../findings/check.js'
import { apiServiceSubject, processSubject, subjectOf } from '../../objects/subject.js'
import { staticPods } from './components.js'

const namesMax = 2

/** Reads /readyz from one API server. Others behind the same load balancer may be healthy. */
export const apiHealth: Check = {
  id: 'api-health',
  area: 'control-plane',
  title: 'an API server that fails its readiness checks (/readyz)',
  explanation: {
    reads: "The API server's readiness checks.",
    manually: 'Look for lines that start with [-].',
    commands: ["kubectl get --raw '/readyz?verbose'"],
  },
  async run(cluster) {
    const failed = failedReadinessChecks(await cluster.text('/readyz?verbose'))
    if (failed.length === 0) return []
    const names = failed.slice(0, namesMax).map(({ name }) => name)
    const isStore = failed.some(isEtcdCheck)
    // Listing pods often fails without etcd, so report the finding without them.
    const members = isStore && cluster.known.pods ? staticPods(cluster, 'etcd') : []
    return [
      {
        ...withReason('the API server is not ready', isStore ? 'it cannot reach etcd' : `/readyz fails for ${names.join(', ')}`),
        about: [apiServiceSubject],
        because: [...members.map((pod) => subjectOf('Pod', pod)), isStore ? processSubject('store') : apiServiceSubject],
        evidence: failed.map(({ line }) => line),
        isClusterWide: true,
        remedy: isStore
          ? 'Check that etcd is running, has quorum and is not slowed by its disk.'
          : 'If the API server has just started, wait a minute. Otherwise, read its log.',
        commands: isStore ? [] : ['kubectl logs -n kube-system -l component=kube-apiserver'],
      },
    ]
  },
}

interface ReadinessCheck {
  readonly name: string
  readonly line: string
}

/** Returns the checks that a response from /readyz?verbose marks as failed. */
export function failedReadinessChecks({ status, body }: { readonly status: number; readonly body: string }): readonly ReadinessCheck[] {
  return status === 200 ? [] : [...body.matchAll(/^\[-\](\S+) .*$/gm)].map(([line, name = '']) => ({ name, line }))
}

/** Returns true for the readiness checks that test the connection to etcd. */
export const isEtcdCheck = ({ name }: ReadinessCheck): boolean => name.startsWith('etcd')
