/** Runs a check on each host, so that a host that cannot be read does not hide the findings on the others. */
import { QuorateError } from '../../base/errors.js'
import type { Finding } from '../findings/check.js'
import { PartlyChecked } from '../findings/partly-checked.js'
import type { Host, Hosts } from './host.js'
import { type HostView, isFailedRead } from './view.js'

/** A host whose files the doctor can read. */
export type VisibleHost = Host & { readonly view: HostView }

export const isVisible = (host: Host): host is VisibleHost => host.view !== undefined

/** Returns the `run` function of a check that inspects each visible host separately. */
export function perHost(inspect: (host: VisibleHost, all: Hosts) => Promise<readonly Finding[]>): (all: Hosts) => Promise<Finding[]> {
  return (all) => allFindings(all.hosts.filter(isVisible).map((host) => inspect(host, all)))
}

/** Joins the results of independent inspections. Throws PartlyChecked, with the findings of the others, if one could not read a host. */
export async function allFindings(inspections: readonly Promise<readonly Finding[]>[], earlier: readonly Error[] = []): Promise<Finding[]> {
  const { values, errors } = await readEach(inspections)
  const partial = errors.flatMap((error) => (error instanceof PartlyChecked ? error.findings : []))
  return unlessPartial([...values.flat(), ...partial], [...earlier, ...errors])
}

/** Separates the results of independent reads from the errors of unreadable hosts. Throws any other error. */
export async function readEach<T>(reads: readonly Promise<T>[]): Promise<{ readonly values: T[]; readonly errors: QuorateError[] }> {
  const values: T[] = []
  const errors: QuorateError[] = []
  for (const result of await Promise.allSettled(reads)) {
    if (result.status === 'fulfilled') values.push(result.value)
    else if (isUnreadable(result.reason)) errors.push(result.reason)
    else throw result.reason
  }
  return { values, errors }
}

/** Returns the findings, or throws PartlyChecked with them if a read has failed. */
export function unlessPartial(findings: Finding[], errors: readonly Error[]): Finding[] {
  if (errors.length > 0)
    throw new PartlyChecked([...new Set(errors.map(({ message }) => message))].join('; '), findings, errors.some(isFailedRead))
  return findings
}

export const isUnreadable = (error: unknown): error is QuorateError => error instanceof QuorateError && error.code === 'HostUnreadable'

/** Returns undefined instead of failing on an unreadable host. Use it only for details that a finding can do without. */
export function ifReadable<T>(read: Promise<T>): Promise<T | undefined> {
  return read.catch((error: unknown) => {
    if (isUnreadable(error)) return undefined
    throw error
  })
}
