import { expect, it } from 'vitest'
import type { StartProgram } from './program.js'
import { startedAhead } from './started-ahead.js'

interface Run {
  isRunning: boolean
  input?: string
}

const runs: Run[] = []
const start: StartProgram = () => {
  const run: Run = { isRunning: true }
  runs.push(run)
  return {
    get isRunning() {
      return run.isRunning
    },
    async finish(input = []) {
      run.isRunning = false
      run.input = [...input].join('')
      if (run.input === 'bad') throw new Error('refused')
      return ''
    },
  }
}

it('starts the next process ahead of time, replaces a killed one, and stops the last on close', async () => {
  const nft = startedAhead(start, 'nft', ['-f', '-'])
  await nft.run(['a', 'b'])
  expect(runs).toEqual([{ isRunning: false, input: 'ab' }, { isRunning: true }])
  await expect(nft.run(['bad'])).rejects.toThrow('refused')
  const [, , third] = runs as [Run, Run, Run]
  third.isRunning = false
  await nft.run(['c'])
  await nft.close()
  expect(runs.map(({ input }) => input)).toEqual(['ab', 'bad', undefined, 'c', ''])
})
