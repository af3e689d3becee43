import { expect, it } from 'vitest'
import { readOptions } from './options.js'

it('replays a sequence from its seed or its script', () => {
  for (const task of readOptions({ SEED: '1', COUNT: '20' }).tasks) {
    const own = { CLUSTER: task.shape.kind, SEED: String(task.seed), COUNT: '1' }
    expect(readOptions(own).tasks).toEqual([task])
    expect(readOptions({ ...own, SCRIPT: task.steps.join('; ') }).tasks).toEqual([task])
  }
})

const everywhere =
  'copy-disk doctor down fill-disk kill node nospace pause recover repair restore return-disk save slow-writes start starve stop test-backup up wait'

it.each([
  ['stacked', everywhere],
  ['lab', `${everywhere} partition heal drop-in drop-out recover-on restore-on damage retire save-on unfence`],
])('uses every step that %s supports, and no other', (CLUSTER, verbs) => {
  const { tasks } = readOptions({ CLUSTER, SEED: '1', COUNT: '600' })
  expect(new Set(tasks.flatMap(({ steps }) => steps.map((step) => step.split(' ')[0])))).toEqual(new Set(verbs.split(' ')))
})

it.each(Object.entries({ CLUSTER: 'kind', COUNT: '0', SEED: 'x', JOBS: '1.5', SCRIPT: 'up; kill', CONTROL_PLANES: '1' }))(
  'rejects %s=%s',
  (name, value) => {
    expect(() => readOptions({ [name]: value })).toThrow(name)
  },
)
