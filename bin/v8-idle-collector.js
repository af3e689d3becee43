// Returns the memory of a burst once the process is idle. V8 starts a full collection only when its own heap grows, so an idle process
// would keep the buffers of deleted objects and an enlarged young generation indefinitely.

/** The first reading of the process's size follows its start, and comes before most bursts. */
const firstCheckMs = 3_000
const checkMs = 10_000
/** A process is idle after using less than this share of a CPU for that many checks. */
const idleCpuShare = 0.03
const idleChecks = 6
/** A process that has grown by less is never collected, so a small cluster pays nothing. */
const growthBytes = 32 * 2 ** 20
/**
 * A process can drop large objects without becoming busy, such as an API server that watches deletions through another one. While its
 * buffers are this large, it therefore collects again, but with at most this share of a CPU.
 */
const largeBufferBytes = 64 * 2 ** 20
const repeatCpuShare = 0.001

/**
 * Watches the process for the rest of its life, without keeping it alive.
 * @param {Pick<NodeJS.Process, 'cpuUsage' | 'memoryUsage'>} meter
 * @param {() => Promise<void>} collect
 * @returns {void}
 */
function collectWhenIdle(meter = process, collect = collectAllGarbage) {
  const cpuMs = () => {
    const { user, system } = meter.cpuUsage()
    return (user + system) / 1_000
  }
  let smallestBytes = Number.POSITIVE_INFINITY
  let checkedCpuMs = 0
  let quietChecks = 0
  /** The number of quiet checks after which the next collection is due. */
  let dueChecks = idleChecks

  const collectIfGrown = async () => {
    if (meter.memoryUsage.rss() - smallestBytes < growthBytes) return
    const isRepeat = dueChecks > idleChecks
    if (isRepeat && meter.memoryUsage().arrayBuffers < largeBufferBytes) return
    await collect()
    const costMs = cpuMs() - checkedCpuMs
    checkedCpuMs += costMs
    dueChecks += Math.max(1, Math.ceil(costMs / repeatCpuShare / checkMs))
  }
  const check = () => {
    const usedMs = cpuMs() - checkedCpuMs
    checkedCpuMs += usedMs
    smallestBytes = Math.min(smallestBytes, meter.memoryUsage.rss())
    if (usedMs > checkMs * idleCpuShare) {
      quietChecks = 0
      dueChecks = idleChecks
    } else if (++quietChecks === dueChecks) void collectIfGrown()
  }
  setTimeout(() => {
    smallestBytes = meter.memoryUsage.rss()
    checkedCpuMs = cpuMs()
    setInterval(check, checkMs).unref()
  }, firstCheckMs).unref()
}

/**
 * Runs the collection that V8 uses when memory is low, which also compacts and shrinks the heap. On Node.js 20, only an inspector session
 * can request it. The session stays inside the process and opens no port.
 * @returns {Promise<void>}
 */
async function collectAllGarbage() {
  if (!process.features.inspector) return
  const session = new (require('node:inspector').Session)()
  session.connect()
  // The session must not be disconnected while V8 is still inside its callback.
  await new Promise((resolve) => session.post('HeapProfiler.collectGarbage', () => setImmediate(resolve)))
  session.disconnect()
}

module.exports = { collectAllGarbage, collectWhenIdle }
