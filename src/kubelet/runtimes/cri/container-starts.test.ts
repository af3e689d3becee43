import files from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { expect, it, onTestFinished, vi } from 'vitest'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { readGrant } from '../../devices/messages.js'
import { ContainerStarts } from './container-starts.js'

it("abandons a canceled pod's image pull, and no other pod's", async () => {
  const cache = { get: () => ({ sandboxes: [{ ready: true, attempt: 0 }], containers: [] }) }
  const around = { sandboxes: { configOf: async () => ({}) }, images: { ensure: () => new Promise(() => undefined) } }
  const starts = new ContainerStarts({ cache } as never, around as never)
  const start = (uid: string) => starts.start({ metadata: { uid } }, { name: 'main' }, 0)
  const [deleted, other] = [start('deleted'), start('other')]
  starts.cancel('deleted')
  await expect(deleted).rejects.toMatchObject({ reason: 'StartCanceled' })
  expect(await Promise.race([other, Promise.resolve('pending')])).toBe('pending')
})

/** Lets the kernel's table of mounts say that /proc is read-only. Mounting anything would need root. */
function pretendReadOnlyProc() {
  const { readFile } = files
  const spy = vi.spyOn(files, 'readFile').mockImplementation(async (path, ...rest) => {
    const text = await readFile(path, ...rest)
    return path === '/proc/self/mountinfo' ? text.replaceAll(' /proc rw', ' /proc ro') : text
  })
  syncBuiltinESMExports()
  onTestFinished(() => {
    spy.mockRestore()
    syncBuiltinESMExports()
  })
}

it.skipIf(process.platform !== 'linux')("keeps a volume and a device plugin's mount read-only if the host's is (needs Linux)", async () => {
  pretendReadOnlyProc()
  const directory = scratchDirectory()
  const mountsIn = (parent) => [
    { containerPath: `${parent}/read-only`, hostPath: '/proc', readOnly: false },
    { containerPath: `${parent}/writable`, hostPath: directory, readOnly: false },
  ]
  const createContainer = vi.fn().mockRejectedValue(new Error('created'))
  const options = {
    client: { createContainer },
    cache: { get: () => ({ uid: 'a', ips: [], sandboxes: [{ ready: true, attempt: 0 }], containers: [] }) },
    resources: { environment: async () => [], mounts: async () => mountsIn('/volume'), devices: async () => [] },
    grantsOf: async () => [{ ...readGrant(new Uint8Array()), mounts: mountsIn('/device') }],
    node: { memoryBytes: 2 ** 30, cgroupVersion: 2 },
    rootDir: directory,
    hostIps: () => [],
  }
  const starts = new ContainerStarts(options, {
    sandboxes: {
      configOf: async () => ({ logDirectory: directory, linux: { securityContext: { namespaceOptions: { usernsOptions: {} } } } }),
    },
    images: { ensure: async () => ({ image: {} }) },
    recordEvent: () => undefined,
  })
  const container = { name: 'main' }
  await expect(starts.start({ metadata: { uid: 'a' }, spec: { containers: [container] } }, container, 0)).rejects.toThrow('created')
  const [[, { mounts }]] = createContainer.mock.calls
  expect(
    mounts
      .filter(({ readonly }) => readonly)
      .map(({ containerPath }) => containerPath)
      .toSorted(),
  ).toEqual(['/device/read-only', '/volume/read-only'])
})
