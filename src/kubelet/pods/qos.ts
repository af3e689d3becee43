import type { Container, Pod, PodStatus } from '../../api/types/core-v1.js'

const counted = ['cpu', 'memory'] as const

/**
 * Returns the QoS class. A pod is Guaranteed if every container has CPU and memory limits equal to its requests, BestEffort if none has
 * any, and Burstable otherwise. Static pods need this because the API server has not set their class.
 */
export function qosClassOf(pod: Pod): NonNullable<PodStatus['qosClass']> {
  const containers = [...(pod.spec?.initContainers ?? []), ...(pod.spec?.containers ?? [])]
  if (containers.every(asksNothing)) return 'BestEffort'
  return containers.every(isGuaranteed) ? 'Guaranteed' : 'Burstable'
}

function asksNothing({ resources }: Container): boolean {
  return counted.every((name) => !isPositive(resources?.requests?.[name]) && !isPositive(resources?.limits?.[name]))
}

function isGuaranteed({ resources }: Container): boolean {
  return counted.every((name) => {
    const limit = resources?.limits?.[name]
    const request = resources?.requests?.[name]
    return isPositive(limit) && (request === undefined || request === limit)
  })
}

function isPositive(quantity: string | undefined): boolean {
  return quantity !== undefined && Number.parseFloat(quantity) > 0
}
