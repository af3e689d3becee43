import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { componentLogging } from './component-logging.js'

function logging(...argv: string[]) {
  const lines: string[] = []
  const clock = new VirtualClock()
  return { lines, clock, ...componentLogging({ clock, name: 'kubelet', write: (line) => lines.push(line) }, argv) }
}

it('logs JSON with the keys of Kubernetes', () => {
  const { logger, lines, clock } = logging('--logging-format', 'json', '-v=4')
  logger.child({ node: 'a' }).info('Started', { msg: 'a field' })
  logger.debug('Synced')
  logger.error('Failed', { error: 'no route' })
  const head = { ts: clock.now(), caller: 'kubelet' }
  expect(lines.map((line) => JSON.parse(line))).toEqual([
    { ...head, msg: 'Started', v: 0, node: 'a' },
    { ...head, msg: 'Synced', v: 4 },
    { ...head, msg: 'Failed', err: 'no route' },
  ])
})

it('applies a configuration file to existing loggers, unless a flag overrides it', () => {
  const { logger, lines, configureLogging } = logging('--v=0')
  const child = logger.child({})
  configureLogging({ format: 'json', verbosity: 5 })
  child.debug('Synced')
  child.info('Started')
  expect(lines.map((line) => JSON.parse(line).msg)).toEqual(['Started'])
})
