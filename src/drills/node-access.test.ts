import { join } from 'node:path'
import { expect, test } from 'vitest'
import { capabilitiesOf } from '../local/capabilities.js'
import { drills } from './drills.js'
import { taskNamed } from './exam/tasks.js'
import { runsOnOf } from './fit.js'

const nodes = join('home', 'nodes')
const sessionOn = (runtime: 'sim' | 'hosts') => ({
  cluster: {
    name: 'practice',
    capabilities: capabilitiesOf[runtime],
    controlPlanes: ['cp-1'],
    workers: ['worker-1'],
    node: (name: string) => ({ root: () => join(nodes, name) }),
  },
})
const cases = drills.flatMap((drill) =>
  ({ simulated: ['sim'], hosts: ['hosts'], any: ['sim', 'hosts'] })[runsOnOf(drill)].map((runtime) => [drill.id, runtime]),
)

test.each(cases)('%s on %s names each Quorate command of its solution without a hint', (id, runtime) => {
  const { complaint, solution } = taskNamed(sessionOn(runtime), id)
  // The doctor is a shortcut that no drill needs.
  const needed = [...solution.find, ...solution.mend].join(' ').match(/(?<![\w/-])quorate (?!doctor)[a-z]+/g) ?? []
  expect(needed.filter((command) => !complaint.includes(command))).toEqual([])
})

test.each(['campaign', 'audit'])("%s names the directory of the nodes' files, and the cluster", (id) => {
  const { complaint } = taskNamed(sessionOn('sim'), id)
  expect(complaint).toContain(join(nodes, 'NODE'))
  expect(complaint).toContain('-c practice')
})

test('a drill that needs only kubectl does not mention the nodes', () => {
  expect(taskNamed(sessionOn('sim'), 'cart').complaint).not.toContain('quorate')
})
