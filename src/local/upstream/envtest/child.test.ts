import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, it } from 'vitest'
import { bundled } from '../../../base/node/testdata/bundled.js'

it.skipIf(process.platform === 'win32')('keeps a binary running after the reader of its log has left (needs a Unix shell)', async () => {
  const script = bundled(`
    import { startChild } from '../../local/upstream/envtest/child.js'
    import { realClock } from '../real-clock.js'
    import { guardOutput } from './command-output.js'
    guardOutput(() => undefined)
    const flood = 'head -c 4000000 /dev/zero; head -c 4000000 /dev/zero >&2; exit 7'
    startChild('sh', ['-c', flood], realClock()).exited.then(process.exit)`)
  const child = spawn(process.execPath, ['-e', script])
  child.stdout.destroy()
  child.stderr.destroy()

  expect(await once(child, 'exit')).toEqual([7, null])
})
