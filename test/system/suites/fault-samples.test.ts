/** Keeps the release check's sample of the `faults` suite complete. Each sampled case asserts the ID of its check when it runs. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { hostChecks } from '../../../src/doctor/host/checks.js'

const faults = join(import.meta.dirname, '../../lab/faults')
const reasonsForNoFault = {
  'host-backups': 'It reports only risks, which fail no diagnosis. backups.test.ts finds a failed copy with it.',
  'host-certificate-renewal': 'It reports only risks, which fail no diagnosis.',
  'host-inotify': "A lab's hosts share the machine's inotify instances, so the fault would also break every other program of root.",
  'node-image': 'Hosts in namespaces have no image. The `docker` suite builds one whose downloads fail.',
}

it('has one sampled fault, or a reason for none, for each host check', () => {
  const sampled = readdirSync(faults)
    .filter((file) => file.endsWith('.test.ts'))
    .flatMap((file) => readFileSync(join(faults, file), 'utf8').match(/(?<=\bsampleOf: ')[\w-]+/g) ?? [])

  expect([...sampled, ...Object.keys(reasonsForNoFault)].sort()).toEqual(hostChecks.map(({ id }) => id).sort())
})
