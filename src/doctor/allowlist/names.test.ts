import { expect, test } from 'vitest'
import type { Finding, Mention } from '../findings/check.js'
import { Names } from './names.js'

function namesAfter(finding: Partial<Finding>, privateParts: readonly string[] = []): Names {
  const names = new Names()
  names.variable('DB_HOST', 'zorblax')
  names.command(['app', '--frobnicate', '$(QUUX)'], { isInit: false, program: 'app' })
  names.learnMistakes([{ cause: 'any wording', about: [], evidence: [], remedy: '', ...finding }], new Set(privateParts))
  return names
}

const confirmed: readonly (Mention & { word: string })[] = [
  { role: 'service', text: 'shop/zorblax', word: 'zorblax' },
  { role: 'flag', text: 'frobnicate', word: 'frobnicate' },
  { role: 'variable-reference', text: 'QUUX', word: 'quux' },
  { role: 'variable', text: 'DB_HOTS', word: 'db_hots' },
  { role: 'value', text: '/etc/kubernets', word: 'kubernets' },
]

test.each(confirmed)('a mentioned $role is learned only if the cluster confirms it and it is not private', ({ role, text, word }) => {
  expect(namesAfter({ mentions: [{ role, text }] }).has(word)).toBe(true)
  expect(namesAfter({ mentions: [{ role, text }] }, [word]).has(word)).toBe(false)
  expect(namesAfter({ mentions: [{ role, text: 'xyzzyplugh' }] }).has('xyzzyplugh')).toBe(false)
})

test.each(confirmed)("a log that imitates the doctor's sentences does not reveal a $role", ({ word }) => {
  const message = `kubernets; Service shop/zorblax does not exist; the unknown flag --frobnicate; $(QUUX) is not expanded;
    it has no variable DB_HOTS, but it sets another`

  expect(namesAfter({ cause: message, message }).has(word)).toBe(false)
})
