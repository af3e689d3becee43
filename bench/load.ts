/** Runs concurrent requests and reports their rate and the server's CPU time per request. On a busy host, compare the CPU time. */
import { clock, cpuSeconds, figure } from './processes.js'

export type Work = (i: number) => Promise<{ status: number }>

/** Calls `work` with each number below `count`, with `width` calls in progress at a time. Rejects as soon as a call fails. */
export async function sendConcurrently(count: number, width: number, work: (i: number) => Promise<unknown>): Promise<void> {
  let next = 0
  const caller = async (): Promise<void> => {
    while (next < count) await work(next++)
  }
  await Promise.all(Array.from({ length: width }, caller))
}

/** Returns the rate at which `width` clients make `count` calls in total. Throws if a call fails. */
export async function perSecond(count: number, width: number, work: Work): Promise<number> {
  const startedAtMs = clock.monotonic()
  await sendConcurrently(count, width, async (i) => {
    const { status } = await work(i)
    if (status >= 300) throw new Error(`call ${i} was answered ${status}`)
  })
  return count / ((clock.monotonic() - startedAtMs) / 1000)
}

/** Prints the rate and what one call costs the process `pid`. */
export async function measure(name: string, load: { count: number; width: number; pid: number }, work: Work): Promise<void> {
  const cpu = cpuSeconds(load.pid)
  figure(name, await perSecond(load.count, load.width, work), '/s')
  figure(`${name}: CPU time`, ((cpuSeconds(load.pid) - cpu) * 1000) / load.count, 'ms')
}
