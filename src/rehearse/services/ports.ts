/** Finds the Service ports by which clients reach each workload. Workloads stand in for each other only if they serve the same ones. */
import { groupBy } from '../../api/lists.js'
import type { Pod, Service, ServicePort } from '../../api/types/core-v1.js'
import { isHeadless, targetPort } from '../../controllers/common/service-pods.js'
import type { Inventory, Workload } from '../inventory.js'
import type { Backends } from './backends.js'
import { isVoting } from './quorum-systems.js'

export class ServedPorts {
  readonly #byWorkload: ReadonlyMap<Workload, readonly { readonly service: Service; readonly name: string }[]>

  constructor(backends: readonly Backends[], inventory: Inventory) {
    const uses = backends.flatMap(({ key, service, pods }) =>
      (service.spec?.ports?.length ? service.spec.ports : [undefined]).flatMap((port, at) =>
        inventory.workloadsOf(port ? podsOfPort(port, pods) : pods).map((workload) => ({ workload, service, name: `${key} ${at}` })),
      ),
    )
    this.#byWorkload = groupBy(uses, ({ workload }) => workload)
  }

  /**
   * Returns a text that is equal for workloads with the same ports. If they share a Service, their headless ones only name their members.
   * Clients also expect the Service of one zone, or of one member of a quorum, to fail.
   */
  roleOf(workload: Workload, { sharesService }: { readonly sharesService: boolean }): string {
    const counted = this.#byWorkload.get(workload)?.filter(({ service }) => !(sharesService && isHeadless(service))) ?? []
    const hasVotes = isVoting(workload)
    const names = counted.map(({ service, name }) => (hasVotes || (sharesService && selectsZone(service)) ? 'member' : name))
    return names.toSorted().join()
  }
}

/** A pod need not declare a numbered port. But if others do and it declares only different ones, it does not listen there. */
function podsOfPort(port: ServicePort, pods: readonly Pod[]): readonly Pod[] {
  if (typeof port.targetPort === 'string') return pods.filter((pod) => targetPort(pod, port) !== undefined)
  const declares = (pod: Pod): boolean => declaredPorts(pod).includes(targetPort(pod, port) ?? 0)
  return pods.some(declares) ? pods.filter((pod) => declares(pod) || declaredPorts(pod).length === 0) : pods
}

function declaredPorts({ spec }: Pod): number[] {
  return spec?.containers.flatMap(({ ports = [] }) => ports.map(({ containerPort }) => containerPort)) ?? []
}

export function selectsZone({ spec }: Service): boolean {
  return Object.keys(spec?.selector ?? {}).some((key) => /(?:^|[/-])zone$/.test(key))
}
