import { expect, it } from 'vitest'
import { parseFlags } from '../../component-base/flags/flags.js'
import { table } from './flags.js'
import { checkTestFlags } from './test-features.js'

const check = (...args: string[]) => checkTestFlags(parseFlags(table, ['--bind-address=127.0.0.1', ...args]))

it('accepts --allow-local-ports only with simulated nodes', () => {
  expect(() => check('--simulated-nodes=1', '--allow-local-ports=1,65535')).not.toThrow()
  expect(() => check('--allow-local-ports=80')).toThrow('needs --simulated-nodes')
})

it.each(['0', '65536', 'http'])('rejects the local port %s', (port) => {
  expect(() => check('--simulated-nodes=1', `--allow-local-ports=${port}`)).toThrow('is not a port')
})
