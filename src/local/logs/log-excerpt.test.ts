import { expect, it } from 'vitest'
import { exitCause } from './log-excerpt.js'

it("shows a child's error along with the final one", () => {
  const log = `node: libnode.so is missing\n${'I0102 03:04:05.000000 1 Stopping\n'.repeat(50)}quorate: the host exited\nTry again.\n`
  expect(exitCause(log)).toBe('the host exited\nTry again.\nBefore that, it logged:\n  node: libnode.so is missing')
})

it('shows the message of an uncaught error instead of the end of its stack', () => {
  expect(exitCause(`Error: no lmdb\n${'    at load (file:1:1)\n'.repeat(20)}\nNode.js v24\n`)).toBe('Error: no lmdb\nNode.js v24')
})
