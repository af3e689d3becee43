import { once } from 'node:events'
import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { sparseMessage, string } from '../../base/proto-messages.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { PluginWatcher } from './plugin-watcher.js'

const pluginInfo = sparseMessage({ type: string(1), name: string(2) })

describe.skipIf(process.platform === 'win32')('scanning for plugins (needs Unix sockets)', () => {
  let root: string
  let clock: VirtualClock
  let watcher: PluginWatcher
  let events: string[]
  let duringRegistration: () => Promise<void>
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'plugins-'))
    for (const name of ['first', 'second']) mkdirSync(join(root, name))
    symlinkSync('first', join(root, 'registry'))
    clock = new VirtualClock()
    events = []
    duringRegistration = async () => undefined
    const take = async ({ name }) => {
      events.push(`add ${name}`)
      await duringRegistration()
      return async () => void events.push(`remove ${name}`)
    }
    watcher = new PluginWatcher({
      clock,
      logger: silentLogger,
      directory: join(root, 'registry'),
      resolve: (path) => path,
      connect: (path) => ({ call: async () => pluginInfo.encode({ type: 'DevicePlugin', name: basename(path) }), close() {} }),
      handlers: { DevicePlugin: { take } },
    })
    return () => {
      watcher.stop()
      rmSync(root, { recursive: true })
    }
  })

  async function listen(path: string): Promise<void> {
    const server = createServer().listen(join(root, path))
    onTestFinished(() => void server.close())
    await once(server, 'listening')
  }

  it('registers each socket once, and skips hidden sockets and other files', async () => {
    await Promise.all([listen('first/gpu'), listen('first/.hidden')])
    writeFileSync(join(root, 'first/file'), '')
    await watcher.start()
    expect(events).toEqual(['add gpu'])
    await watcher.scan()
    expect(events).toEqual(['add gpu'])
  })

  it('registers a plugin again after its socket is replaced, and deregisters it after its socket is removed', async () => {
    await Promise.all([listen('first/gpu'), listen('second/gpu')])
    await watcher.scan()
    renameSync(join(root, 'second/gpu'), join(root, 'first/gpu'))
    await watcher.scan()
    rmSync(join(root, 'first/gpu'))
    await watcher.scan()
    expect(events).toEqual(['add gpu', 'remove gpu', 'add gpu', 'remove gpu'])
  })

  it('keeps scanning if it cannot watch the directory', async () => {
    rmSync(join(root, 'first'), { recursive: true })
    await watcher.start()
    mkdirSync(join(root, 'first'))
    await listen('first/gpu')
    await clock.advance(10_000)
    await vi.waitFor(() => expect(events).toEqual(['add gpu']))
  })

  it('runs one scan at a time, and repeats it for a socket that appears meanwhile', async () => {
    await listen('first/gpu')
    duringRegistration = async () => {
      duringRegistration = async () => undefined
      await listen('first/nic')
      expect(watcher.scan()).toBe(first)
    }
    const first = watcher.scan()
    await vi.waitFor(() => expect(events).toEqual(['add gpu', 'add nic']))
  })

  it('finds a new socket before the next periodic scan', async () => {
    await watcher.start()
    await listen('first/gpu')
    await vi.waitFor(() => expect(events).toEqual(['add gpu']))
  })

  it('keeps finding the sockets for which no event arrives', async () => {
    await watcher.start()
    // The file system watcher stays on the first directory.
    rmSync(join(root, 'registry'))
    symlinkSync('second', join(root, 'registry'))
    for (const name of ['gpu', 'nic']) {
      await listen(`second/${name}`)
      await vi.waitFor(async () => {
        await clock.advance(10_000)
        expect(events).toContain(`add ${name}`)
      })
    }
  })
})
