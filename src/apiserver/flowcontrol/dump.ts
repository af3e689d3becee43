/** Serves /debug/api_priority_and_fairness/dump_* in upstream's table format. */
import type { Clock } from '../../base/clock.js'
import type { PriorityAndFairness, FlowRequest } from './priority-and-fairness.js'

type Row = readonly (string | number | boolean)[]

const levelHead =
  'PriorityLevelName,ActiveQueues,IsIdle,IsQuiescing,WaitingRequests,ExecutingRequests,DispatchedRequests,RejectedRequests,TimedoutRequests,CancelledRequests'
const queueHead =
  'PriorityLevelName,Index,PendingRequests,ExecutingRequests,SeatsInUse,NextDispatchR,InitialSeatsSum,MaxSeatsSum,TotalWorkSum'
const requestHead =
  'PriorityLevelName,FlowSchemaName,QueueIndex,RequestIndexInQueue,FlowDistingsher,ArriveTime,InitialSeats,FinalSeats,AdditionalLatency,UserName,Verb,APIPath,Namespace,Name,APIVersion,Resource,SubResource'

/** Maps each path to the function that renders it. */
export function dumpPages(flowControl: PriorityAndFairness, clock: Clock): ReadonlyMap<string, () => string> {
  const levels = () => flowControl.levels.map(({ level }) => level).toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const priorityLevels = () =>
    levels().map((level): Row => {
      const { dispatched, refused, timedOut, cancelled } = level.counts
      const active = level.queues.filter(({ waiting }) => waiting.length > 0).length
      const isIdle = level.executing + level.waiting === 0
      return [level.name, active, isIdle, false, level.waiting, level.executing, dispatched, refused + timedOut, timedOut, cancelled]
    })
  const queues = () =>
    levels().flatMap((level) =>
      level.queues.map(({ waiting, virtualTime }, index): Row => {
        const seats = waiting.reduce((sum, each) => sum + each.seats, 0)
        return [level.name, index, waiting.length, 0, 0, `${virtualTime.toFixed(8)}ss`, seats, seats, `${seats.toFixed(8)}ss`]
      }),
    )
  const requests = () => [...flowControl.waiting].map((visit) => requestRow(visit, clock))
  const page = (name: string, head: string, rows: () => Row[]) =>
    [`/debug/api_priority_and_fairness/dump_${name}`, () => table([head.split(','), ...rows()])] as const
  return new Map([
    page('priority_levels', levelHead, priorityLevels),
    page('queues', queueHead, queues),
    page('requests', requestHead, requests),
  ])
}

function requestRow(visit: FlowRequest, clock: Clock): Row {
  const { level, schema, work, arrival, arrivedMs } = visit
  const { info, user } = arrival
  const queue = level.queues.findIndex(({ waiting }) => waiting.some(({ occupant }) => occupant === visit))
  const place = level.queues[queue]?.waiting.findIndex(({ occupant }) => occupant === visit) ?? 0
  const arrived = new Date(clock.now() - (clock.monotonic() - arrivedMs)).toISOString()
  const { verb, path, namespace, name, version, resource, subresource } = info
  return [
    level.name,
    schema,
    queue,
    place,
    visit.distinguisher(),
    arrived,
    work.seats,
    work.finalSeats,
    `${work.finalMs}ms`,
    user.name,
    verb,
    path,
    namespace,
    name,
    version,
    resource,
    subresource,
  ]
}

/** Formats rows as aligned, comma-separated columns. */
function table(rows: readonly Row[]): string {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => String(row[column]).length)))
  const line = (row: Row) =>
    row.map((value, column) => (column === row.length - 1 ? String(value) : `${value},`.padEnd((widths[column] ?? 0) + 2))).join('')
  return `${rows.map(line).join('\n')}\n`
}
