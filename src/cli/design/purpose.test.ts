import { afterEach, expect, test, vi } from 'vitest'
import { createProgram } from '../program.js'

afterEach(() => {
  vi.restoreAllMocks()
})

async function run(args: string): Promise<{ out: string; err: string }> {
  const printed = { out: '', err: '' }
  vi.spyOn(console, 'log').mockImplementation((text: string) => {
    printed.out += text
  })
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    printed.out += text
    return true
  })
  vi.spyOn(console, 'error').mockImplementation((text: string) => {
    printed.err += text
  })
  await createProgram().parseAsync(`design ${args}`.trim().split(' '), { from: 'user' })
  vi.restoreAllMocks()
  return printed
}

test('the recommendation comes first with --purpose, and the last line mentions the flag without it', async () => {
  expect((await run('--purpose production')).out).toMatch(/^Recommended for production: GKE, EKS or AKS\n/)
  const { out } = await run('')
  expect(out).toMatch(/^3 control plane nodes/)
  expect(out.split('\n').at(-1)).toContain('--purpose')
})

test('--purpose adds one key to the JSON and changes no other', async () => {
  const { hosting, ...rest } = JSON.parse((await run('--purpose development -o json')).out)
  expect(JSON.stringify(rest)).toBe((await run('-o json')).out)
  expect(hosting).toMatchObject({ purpose: 'development', recommendation: { id: 'kind' } })
  expect(hosting.options).toContainEqual(expect.objectContaining({ id: 'kind', category: 'local' }))
})

test('--purpose leaves the configuration file unchanged, and production adds a warning', async () => {
  const { out, err } = await run('--endpoint 10.0.0.5 -o config')
  expect(err).toBe('')
  expect(await run('--endpoint 10.0.0.5 -o config --purpose learning')).toEqual({ out, err })
  expect(await run('--endpoint 10.0.0.5 -o config --purpose production')).toEqual({
    out,
    err: expect.stringContaining('not recommended for production'),
  })
})
