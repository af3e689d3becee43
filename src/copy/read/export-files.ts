/** Reads the files to which the layout of a collection tool gives a role. */
import { effectOfList } from '../omissions.js'
import { parseFile, readObjects } from './contents.js'
import type { ObjectsRole, Query, Role } from './layouts/layout.js'
import { type Fate, irrelevant, unread, used } from './ledger.js'
import { logMaxBytes } from './logs.js'
import type { Reading } from './reading.js'
import { type TreeFile, wholeFile } from './trees/tree.js'

export const logsInRehearsal: Fate = irrelevant('A copy does not need these logs')

export async function readInRole(file: TreeFile, role: Exclude<Role, { is: 'tool-output' }>, reading: Reading): Promise<Fate> {
  const { ledger, diagnosis, budget } = reading
  if (role.is === 'objects') return readList(file, role, reading)
  if (role.is === 'log') {
    if (!diagnosis) return logsInRehearsal
    diagnosis.logs.add(role.key, await file.read(() => logMaxBytes), budget.memory)
    return used
  }

  const { bytes } = await file.read(() => wholeFile)
  const [content] = parseFile({ ...file, bytes }, reading).parsed
  if (role.is === 'queries') for (const query of role.queriesIn(content)) addQuery(query, reading)
  else for (const filter of role.filtersIn(content)) ledger.record('list', filter, filtered)
  return used
}

const filtered = unread('These settings left current data out of the export', 'Export the cluster without them.', {})

async function readList(file: TreeFile, role: ObjectsRole, reading: Reading): Promise<Fate> {
  const { resource, namespace } = role
  const addFailure = (): void => {
    if (resource) reading.failedQueries.push({ kind: resource.kind, namespace, hasFailed: true })
  }
  // A list that cannot be read is reported as such, so its namespace was not left out.
  if (resource?.kind === 'Pod') reading.coverage.addQuery(namespace)
  try {
    const { bytes } = await file.read(() => wholeFile)
    if (bytes.length === 0 && resource) {
      addFailure()
      const gap = { detail: `${file.source} is incomplete: it is empty`, effect: effectOfList(resource.kind, namespace) }
      return unread('These files cannot be read', 'Export the objects again.', gap)
    }
    const { hasObjects, remainders } = readObjects({ ...file, bytes, role }, reading)
    for (const { part, name, fate } of remainders) reading.ledger.record(part, name, fate)
    if (!hasObjects && remainders.some(({ part }) => part === 'list')) addFailure()
    return hasObjects ? used : irrelevant('These files have no Kubernetes objects')
  } catch (error) {
    addFailure()
    throw error
  }
}

function addQuery(query: Query, { listedKinds, failedQueries, coverage, ledger }: Reading): void {
  const { kind, namespace, hasFailed } = query
  if (kind === 'Pod') coverage.addQuery(namespace)
  if (hasFailed) {
    failedQueries.push(query)
    const remedy = "Check the tool's errors and permissions, and export the cluster again."
    const fate = unread('The export failed to collect these kinds', remedy, { kind, effect: effectOfList(kind, namespace) })
    ledger.record('list', namespace ? `${kind} in ${namespace}` : kind, fate)
  } else {
    listedKinds.add(kind)
  }
}
