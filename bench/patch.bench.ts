/** Measures merge patches and server-side applies of 5 KB pods on one API server, whose store runs in another process. */
import type { Caller } from './http2-caller.js'
import { measure as measureLoad, type Work } from './load.js'
import { pod } from './sample-pod.js'
import { namespace, withServedApi } from './served-api.js'

const callers = 64
const objects = 500
const calls = 3_000

const measure = (name: string, count: number, pid: number, work: Work) => measureLoad(name, { count, width: callers, pid }, work)

async function measureAll(caller: Caller, pid: number): Promise<void> {
  const at = (i: number) => `${namespace}/pods/pod-${i}`
  const patch = (i: number, round: number) => {
    const body = JSON.stringify({ metadata: { annotations: { 'example.com/tick': `${round}-${i}` } } })
    return caller.request('PATCH', at(i % objects), body, 'application/merge-patch+json')
  }
  const apply = (i: number, body: string) =>
    caller.request('PATCH', `${at(i)}?fieldManager=bench&force=true`, body, 'application/apply-patch+yaml')
  await measure('creates', objects, pid, (i) => caller.request('POST', `${namespace}/pods`, pod(i)))
  await measure('creates, warm', calls, pid, (i) => caller.request('POST', `${namespace}/pods`, pod(10_000 + i)))
  await measure('merge patches', calls, pid, (i) => patch(i, 1))
  await measure('merge patches, warm', calls, pid, (i) => patch(i, 2))
  await measure('creates by apply', calls, pid, (i) => apply(20_000 + i, pod(20_000 + i, 'a')))
  await measure('applies of a change', calls, pid, (i) => apply(20_000 + i, pod(20_000 + i, 'b')))
  await measure('applies without a change', calls, pid, (i) => apply(20_000 + i, pod(20_000 + i, 'b')))
}

async function main(): Promise<void> {
  await withServedApi(({ caller, pid }) => measureAll(caller, pid))
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
