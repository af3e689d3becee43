import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { pathArgument, sh, shellWord } from './shell-word.js'
import { hasControls } from './terminal-text.js'
import { hasShell, pasted } from './testdata/pasted.js'

const syntax = [...'\'"\\$`;&|<>(){}[]*?!#~= \t'.split(''), '$(injected)', '`injected`', ';injected;', 'a', 'é', '名']
const controls = ['\n', '\r', '\u001b[2J', '\u009b', '\u202e']
const wordsOf = (units: string[]) => fc.sample(fc.string({ unit: fc.constantFrom(...units), maxLength: 8 }), { seed: 1, numRuns: 500 })

test('ordinary values are not quoted', () => {
  const values = ['web-1', 'app=web,tier=front', '/home/josé/配置', 'system:node:a', '[fd00::1]:6443', 8080]
  expect(sh`kubectl ${values}`).toBe(`kubectl ${values.join(' ')}`)
})

test('an empty or missing value remains one word', () => {
  expect(sh`kubectl logs ${undefined} -n ${''} -c main`).toBe("kubectl logs '' -n '' -c main")
})

test('a value cannot become an option', () => {
  expect(sh`kubectl delete pod ${'--all'} -n ${'-A'}`).toBe('kubectl delete pod NAME -n NAME')
  expect(sh`kubectl describe pv ${['a', '-A']}`).toBe('kubectl describe pv a NAME')
  expect(sh`kubectl get pods -l app=${'-x'}`).toBe('kubectl get pods -l app=-x')
  expect(sh`scp ${pathArgument('-out')} ${pathArgument('out')}`).toBe('scp ./-out out')
})

describe.each(['sh', 'bash'])('in %s', (shell) => {
  const withShell = test.skipIf(!hasShell(shell))

  withShell('every printable value arrives unchanged', () => {
    const words = wordsOf(syntax)
    expect(pasted(sh`kubectl ${words}`, shell)).toEqual([['kubectl', ...words]])
  })

  withShell('shellWord also passes control characters unchanged', () => {
    const words = wordsOf([...syntax, ...controls])
    expect(pasted(`kubectl ${words.map(shellWord).join(' ')}`, shell)).toEqual([['kubectl', ...words]])
  })

  withShell('a value with control characters is printable and remains one word', () => {
    const words = wordsOf([...syntax, ...controls])
    const command = sh`kubectl ${words}`
    expect(hasControls(command)).toBe(false)
    const calls = pasted(command, shell)
    expect(calls.map((call) => call.length)).toEqual([words.length + 1])
    if (shell === 'bash') expect(calls).toEqual([['kubectl', ...words]])
  })
})
