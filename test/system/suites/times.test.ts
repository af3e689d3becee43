import { expect, it, onTestFinished, vi } from 'vitest'
import { DetachedProcesses, fileVariable, ownCpuSeconds } from '../../../scripts/vitest/cpu-time.mjs'
import { balancedOrder } from '../../../scripts/vitest/order.mjs'
import { must } from '../../support/programs.js'

const useHalfASecond = 'while (process.cpuUsage().user + process.cpuUsage().system < 550_000);'
const onLinux = it.skipIf(process.platform !== 'linux')

it('starts long files first, and pairs busy files with waiting ones', () => {
  const files = [
    { name: 'short', wall: 1, cpu: 1 },
    { name: 'waiting', wall: 50, cpu: 5 },
    { name: 'long', wall: 90, cpu: 90 },
    { name: 'longest', wall: 100, cpu: 100 },
  ]

  expect(balancedOrder(files, 2).map(({ name }) => name)).toEqual(['longest', 'waiting', 'long', 'short'])
})

onLinux('counts the CPU time of a program that has exited (needs Linux)', async () => {
  const before = ownCpuSeconds()

  await must(process.execPath, ['-e', useHalfASecond])

  expect(ownCpuSeconds() - before).toBeGreaterThanOrEqual(0.5)
})

onLinux('counts a detached process for the file that started it (needs Linux)', async () => {
  const file = `sample-${process.pid}`
  const detach = `
    const child = child_process.spawn(process.execPath, ['-e', process.argv[1]], { detached: true, stdio: 'ignore' })
    child.unref()
    console.log(String(child.pid))`
  const work = `${useHalfASecond} setTimeout(() => {}, 120_000)`
  const pid = Number(await must(process.execPath, ['-e', detach, work], { env: { [fileVariable]: file } }))
  onTestFinished(() => void process.kill(pid))
  const detached = new DetachedProcesses()

  await vi.waitFor(
    () => {
      detached.sample()
      expect(detached.cpuSeconds(file)).toBeGreaterThanOrEqual(0.5)
    },
    { timeout: 50_000, interval: 500 },
  )
  expect(detached.cpuSeconds('another')).toBe(0)
})
