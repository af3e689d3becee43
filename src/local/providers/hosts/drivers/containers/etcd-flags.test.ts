import { expect, it, vi } from 'vitest'
import { checkEtcdFlags } from './etcd-flags.js'

const etcdArgs = [{ name: 'typo', value: '1' }]
const engineWith = (code: number) => ({ run: vi.fn().mockResolvedValue({ code, stderr: 'flag provided but not defined: -typo\nUsage:' }) })

it("reports the error of the image's etcd", async () => {
  await expect(checkEtcdFlags(engineWith(2), 'image', { etcdArgs })).rejects.toThrow(/not defined: -typo$/)
  await expect(checkEtcdFlags(engineWith(0), 'image', { etcdArgs })).resolves.toBeUndefined()
})

it('starts no container without flags, or for the etcd of an upstream release', async () => {
  const engine = engineWith(2)
  await checkEtcdFlags(engine, 'image', {})
  await checkEtcdFlags(engine, 'image', { etcdArgs, upstream: { version: 'v1.36.0' } })
  expect(engine.run).not.toHaveBeenCalled()
})
