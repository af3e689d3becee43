/** The drills that need only the API also work with real containers: each fails its check, passes with its solution, and ends. */
import { expect, it, onTestFinished } from 'vitest'
import { sh } from '../../../src/base/shell-word.js'
import { drills } from '../../../src/drills/drills.js'
import { cheats } from '../../system/interop/drills/cheats.js'
import { usesHelm } from '../../system/interop/drills/rehearse.js'
import { variants } from '../../system/interop/drills/variants/variants.js'
import { isOnPath } from '../../support/programs.js'
import { eventually } from './eventually.js'
import type { TestLab } from './lab.js'
import { describeLab } from './matrix.js'

async function start(lab: TestLab, id: string): Promise<{ readonly filesDirectory?: string }> {
  onTestFinished(async () => void (await lab.tryQuorate('drill', 'end')), 400_000)
  return JSON.parse(await lab.quorate('drill', 'start', id, '-o', 'json'))
}

describeLab('drills on a lab', ['--control-planes=1', '--workers=2'], (lab) => {
  const check = async () => JSON.parse((await lab().tryQuorate('drill', 'check', '-o', 'json')).stdout)

  it.for(drills.filter(({ id, runsOn }) => (runsOn === 'any' && cheats[id]) || id === 'storefinder'))('$id', async (drill, { skip }) => {
    const { filesDirectory = lab().home } = await start(lab(), drill.id)
    expect(await check()).toMatchObject({ mended: false })
    if (usesHelm(drill) && !isOnPath('helm')) skip('the solution needs helm on the PATH')
    await lab().paste([sh`set -e; cd ${filesDirectory}`, ...drill.solution.mend].join('\n'))
    await eventually(async () => expect(await check()).toMatchObject({ mended: true }))
    expect(await lab().kubectl('get', 'namespaces')).not.toContain('drill-')
  })

  const observingContainers = drills.filter(({ id }) => ['clickstream', 'search', 'vouchers', 'storefinder'].includes(id))
  const attempts = observingContainers.flatMap(({ id, solution }) => (variants[id] ?? []).map((variant) => ({ id, solution, ...variant })))

  it.for(attempts)('$id grades $name', async ({ id, solution, mutate, symptom }) => {
    await start(lab(), id)
    const rollout = sh`kubectl rollout status deployment/${id} -n $NS --timeout=3m`
    await lab().paste([sh`set -e; NS=drill-${id}`, mutate(solution.mend.join('\n')), rollout].join('\n'))
    const faults = symptom ? [expect.stringContaining(symptom)] : []
    await eventually(async () => expect(await check()).toMatchObject({ faults }))
  })

  it('rejects removing the probe in storefinder', async () => {
    await start(lab(), 'storefinder')
    const patch = [{ op: 'remove', path: '/spec/template/spec/containers/0/readinessProbe' }]
    await lab().kubectl('patch', 'deployment', 'storefinder', '-n', 'drill-storefinder', '--type=json', '-p', JSON.stringify(patch))
    await eventually(async () => expect(await check()).toMatchObject({ faults: [expect.stringContaining('no readiness probe')] }))
  })
})
