/** Serves componentstatuses by probing the control plane components on each read. */
import type { UnknownObject } from '../../api/object.js'
import type { ComponentCondition } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { within } from '../../base/within.js'
import type { ObservedResource } from './observed-resource.js'

/** The probes by component name. Each resolves to a condition, or rejects if the component does not respond. */
export type ComponentProbes = Readonly<Record<string, () => Promise<Omit<ComponentCondition, 'type'>>>>

const answerMsMax = 20_000

export function componentStatuses(probes: ComponentProbes, clock: Clock): ObservedResource {
  const statusOf = async (name: string, probe: ComponentProbes[string]): Promise<UnknownObject> => {
    const health = await within(clock, answerMsMax, probe()).catch((error: unknown) => ({ status: 'False', error: messageOf(error) }))
    return { kind: 'ComponentStatus', apiVersion: 'v1', metadata: { name }, conditions: [{ type: 'Healthy', ...health }] }
  }
  return new Map(Object.entries(probes).map(([name, probe]) => [name, () => statusOf(name, probe)]))
}
