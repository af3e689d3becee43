import { expect, test } from 'vitest'
import { drills } from './drills.js'
import { runsOnOf } from './fit.js'

/** These drills break the hosts or processes of a simulated cluster. Its nodes have no shell, so only Quorate's commands reach them. */
const withoutShell = ['nightshift', 'release', 'warehouse', 'standstill', 'audit', 'campaign', 'stocktake']
/** A host without power has no shell in a lab either. */
const withoutPower = ['blackout']
/** Matches each `quorate` command except `quorate ssh`, which takes the place of the exam's `ssh`. */
const ownCommand = /(?<![\w/-])quorate +(?!ssh\b)\S+/g

test.each(drills)('$id teaches only commands that the exam has, unless its nodes have no shell', (drill) => {
  const { id, complaint, hints, solution } = drill
  const found = [complaint, ...hints, solution.fault, ...solution.find, ...solution.mend].flatMap((text) => text.match(ownCommand) ?? [])
  if (withoutShell.includes(id)) {
    expect(runsOnOf(drill)).toBe('simulated')
    expect(found).not.toEqual([])
  } else if (withoutPower.includes(id)) expect(found).toContain('quorate start')
  else expect(found).toEqual([])
})
