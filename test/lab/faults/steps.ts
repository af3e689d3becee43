/** The steps with which a user works on a drill through the CLI. */
import { expect, onTestFinished } from 'vitest'
import { drillNamed } from '../../../src/drills/session.js'
import { eventually } from './eventually.js'
import type { TestLab } from './lab.js'
import { untilHealthy } from './matrix.js'

export function stepsOn(lab: () => TestLab) {
  const check = async () => JSON.parse((await lab().tryQuorate('drill', 'check', '-o', 'json')).stdout)
  const passes = () => eventually(async () => expect(await check()).toMatchObject({ mended: true, faults: [] }))
  return {
    passes,
    ssh: (node: string, script: string) => lab().quorate('ssh', node, '--', script),
    async start(id: string) {
      onTestFinished(async () => void (await lab().tryQuorate('drill', 'end')), 400_000)
      await lab().quorate('drill', 'start', id)
    },
    failsWith: (symptom: string) => eventually(async () => expect((await check()).faults).toContainEqual(expect.stringContaining(symptom))),
    async solve(id: string) {
      const { find, mend } = drillNamed(id).solution
      await lab().paste(['set -eo pipefail', ...find, ...mend].join('\n'))
      await passes()
    },
    async end() {
      await lab().quorate('drill', 'end')
      await untilHealthy(lab())
    },
  }
}
