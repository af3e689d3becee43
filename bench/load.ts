/** Calls `work` with each number below `count`, with `width` calls in progress at a time. Rejects as soon as a call fails. */
export async function sendConcurrently(count: number, width: number, work: (i: number) => Promise<unknown>): Promise<void> {
  let next = 0
  const caller = async (): Promise<void> => {
    while (next < count) await work(next++)
  }
  await Promise.all(Array.from({ length: width }, caller))
}
