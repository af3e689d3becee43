/** The filters that `ps`, `pods` and `stats` share. */
import { InvalidArgumentError } from 'commander'
import type { CriContainer, PodSandbox } from '../kubelet/runtimes/cri/api/types.js'
import { label } from '../kubelet/runtimes/cri/names.js'
import { containerStateName } from './format.js'

type Labels = readonly (readonly [key: string, value: string])[]

export interface Filters {
  readonly id?: string | undefined
  readonly name?: RegExp
  readonly namespace?: RegExp
  readonly state?: string
  readonly label?: Labels
}

export interface ContainerFilters extends Filters {
  readonly all?: true
  readonly pod?: string
}

export function addLabel(text: string, earlier: Labels = []): Labels {
  const at = text.indexOf('=')
  if (at < 1) throw new InvalidArgumentError('Specify the label as KEY=VALUE.')
  return [...earlier, [text.slice(0, at), text.slice(at + 1)]]
}

export type Listed = Pick<PodSandbox, 'id' | 'labels' | 'createdAt'> & { readonly metadata?: { readonly name: string } }

export function matches(flags: Filters, { id, metadata, labels }: Listed, namespace: string | undefined, state: string): boolean {
  return (
    id.startsWith(flags.id ?? '') &&
    (flags.name?.test(metadata?.name ?? '') ?? true) &&
    (flags.namespace?.test(namespace ?? '') ?? true) &&
    (flags.state === undefined || flags.state === state.toLowerCase()) &&
    (flags.label ?? []).every(([key, value]) => labels?.[key] === value)
  )
}

export function filterContainers(containers: readonly CriContainer[], { all, pod = '', ...given }: ContainerFilters): CriContainer[] {
  const filters = all ? given : { state: 'running', ...given }
  return containers
    .filter((each) => (each.podSandboxId ?? '').startsWith(pod))
    .filter((each) => matches(filters, each, each.labels?.[label.podNamespace], containerStateName(each)))
}
