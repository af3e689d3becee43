import { amountOf } from '../../../api/resource-usage/amount.js'
import type { Check } from '../../findings/check.js'
import { podFindings, type PodProblem } from '../../findings/conclusion.js'
import { containerText } from './containers.js'

/** No container runs in this many bytes, so a smaller value has the wrong unit. */
const plausibleBytes = 100_000

/** Finds memory quantities such as 512m (millibytes) or 512 (bytes), which the API accepts. */
export const tinyMemory: Check = {
  id: 'tiny-memory',
  area: 'application',
  title: 'memory and ephemeral-storage requests and limits with a mistyped unit, such as 512m',
  explanation: {
    reads: 'Pods.',
    manually: 'Check the suffix of each memory quantity. Mi means mebibytes, but m means thousandths of a byte.',
    commands: ['kubectl describe pod POD -n NAMESPACE'],
  },
  run(cluster) {
    const problems = cluster.containers.flatMap((instance): PodProblem | [] => {
      const { limits, requests } = instance.container.resources ?? {}
      const resource = isTiny(limits?.memory) || isTiny(requests?.memory) ? 'memory' : 'ephemeral-storage'
      const field = isTiny(limits?.[resource]) ? 'limits' : 'requests'
      const value = instance.container.resources?.[field]?.[resource] ?? ''
      if (!isTiny(value)) return []
      return {
        pod: instance.pod,
        cause: `${containerText(instance, cluster.workloadOf(instance.pod))} has resources.${field}.${resource} ${value}, which is ${bytesOf(value)} bytes`,
        observed: 'the suffix m means thousandths, and no suffix means bytes',
        remedy: unitRemedy(value),
        ...(field === 'limits' && !instance.status?.ready ? {} : { isRisk: true }),
      }
    })
    return podFindings(problems, ['Pod', 'PodSpec'])
  },
}

/** Returns the advice for a quantity that `isTiny`. */
export const unitRemedy = (value: string): string =>
  `Use the suffix Mi or Gi, for example ${value.endsWith('m') ? value.slice(0, -1) : bytesOf(value)}Mi.`

/** Returns a quantity as a number of bytes. */
export const bytesOf = (value: string | undefined): number => Number(amountOf(value).nanos) / 1e9

/** Returns whether a size has the wrong unit. Some charts request a single byte on purpose, so that the request does not default to the limit. */
export const isTiny = (value: string | undefined): boolean => bytesOf(value) > 0 && bytesOf(value) < plausibleBytes && value !== '1'
