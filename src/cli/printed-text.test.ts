/** Printers other than the doctor's report. test/system/hostile-text.test.ts runs whole commands. */
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { joinCommand } from '../adm/tokens/join-command.js'
import { table } from '../base/table.js'
import { hasShell, pasted } from '../base/testdata/pasted.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { cart } from '../drills/network/cart.js'
import { createCa } from '../pki/certificates.js'
import { objectsText } from './adm/output.js'
import { notYetText } from './drill/text.js'
import { terminalProgress } from './local/progress.js'

const hostile = 'a\n\u001b[2J'
const shown = 'a\\n\\u001b[2J'

test('a table escapes its cells and stays aligned', () => {
  const rows = [
    ['NAME', 'STATE'],
    [hostile, 'Größe'],
  ]
  expect(table(rows).split('\n')).toEqual(['NAME          STATE', `${shown}  Größe`])
})

test("progress lines and a drill's result escape their text", () => {
  const written: string[] = []
  const terminal = { isTTY: true, columns: 80, write: (text: string) => written.push(text) }
  const progress = terminalProgress(new VirtualClock(), terminal as unknown as NodeJS.WriteStream)
  progress.working(hostile)
  progress.done(hostile)
  expect(written).toEqual([`  0.0 s  ... ${shown}`, '\r\u001b[2K', `  0.0 s  ${shown}\n`])
  expect(notYetText(cart, [hostile], '').split('\n')[1]).toBe(`  ${shown}`)
})

test.each(['a\u202eb', 'a\u009bb', 'a\u2028b', 'a\u007f', 'a\r\nb', `${'long '.repeat(20)}\n\\\u202e\n`])(
  'YAML output escapes %j and keeps the data',
  (text) => {
    const document = { apiVersion: 'v1', kind: 'X', value: text, [text]: [text, 1, '1', true, 'yes', null, ''] }
    const printed = objectsText([document], 'yaml')
    expect(printed).toMatch(/^[ -~\n]+$/)
    expect(parse(printed)).toEqual(document)
  },
)

test.skipIf(!hasShell('sh'))("the join command passes the cluster's endpoint as one argument (needs /bin/sh)", async () => {
  const { cert: caPem } = await createCa('kubernetes', { nowMs: 0 })
  const command = (endpoint: string) => joinCommand({ endpoint, token: 'abcdef.0123456789abcdef', caPem })
  // The URL parser accepts these characters in a host name.
  expect(pasted(command('a$(injected);b:6443')).map((call) => call.slice(0, 4))).toEqual([
    ['quorate', 'join', 'a$(injected);b:6443', '--token'],
  ])
  expect(command('[fd00::1]:6443')).toContain('quorate join [fd00::1]:6443 --token abcdef.0123456789abcdef --')
})
