import { Readable } from 'node:stream'
import { afterEach, expect, test, vi } from 'vitest'
import { createProgram } from '../program.js'
import { askPurpose } from './ask-purpose.js'

afterEach(() => {
  vi.restoreAllMocks()
})

/** Runs `quorate design` with "production" waiting on standard input. */
async function run(args: string, { inputIsTerminal = false, outputIsTerminal = false } = {}): Promise<{ out: string; err: string }> {
  const printed = { out: '', err: '' }
  const write = (text: string) => {
    printed.out += text
  }
  const stdin = Object.assign(Readable.from(['production\n']), { isTTY: inputIsTerminal })
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin as unknown as typeof process.stdin)
  vi.spyOn(process, 'stdout', 'get').mockReturnValue({ isTTY: outputIsTerminal, write } as unknown as typeof process.stdout)
  vi.spyOn(console, 'log').mockImplementation(write)
  vi.spyOn(console, 'error').mockImplementation((text: string) => {
    printed.err += text
  })
  await createProgram().parseAsync(`design ${args}`.trim().split(' '), { from: 'user' })
  vi.restoreAllMocks()
  return printed
}

test('it asks for the purpose only on a terminal and without any flag', async () => {
  const terminal = { inputIsTerminal: true, outputIsTerminal: true }
  expect((await run('', terminal)).out).toMatch(/^What is the cluster for\?.*\nRecommended for production: GKE, EKS or AKS\n/)
  const unasked = [
    await run('', { inputIsTerminal: true }),
    await run('', { outputIsTerminal: true }),
    await run('--workers 3', terminal),
    await run('--explain', terminal),
  ]
  for (const { out } of unasked) {
    expect(out).toMatch(/^3 control plane nodes/)
    expect(out.split('\n').at(-1)).toContain('--purpose')
  }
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

test.each([
  ['2\n', 'development', 1],
  [' Learn \n', 'learning', 1],
  ['4\nfun\np\n', 'production', 3],
  ['\n3\n', undefined, 1],
  ['', undefined, 1],
])('the answer %j means %s', async (typed, purpose, questions) => {
  const written: string[] = []
  expect(await askPurpose(Readable.from([typed]), (text) => written.push(text))).toBe(purpose)
  expect(written.filter((text) => text.includes('What is the cluster for?'))).toHaveLength(questions)
})
