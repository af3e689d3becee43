// The stages of `make release-check`, and the rotation of the suites that they do not run whole.
import { containerd, faultSample, install, sequences, soak } from '../suites/guards.mjs'
import { suites } from '../suites/table.mjs'

/**
 * @typedef {object} Stage
 * @property {string} name A stage that runs a whole suite has the suite's name.
 * @property {string} suite
 * @property {Record<string, string>} options
 * @property {number} minutes An estimate, which is used until a run is recorded.
 * @property {boolean} maySkip Whether the stage passes although some of its tests were skipped.
 *
 * @typedef {Record<string, import('../suites/records.mjs').RunResult>} Results
 */

/** @type {(name: string) => Stage} */
const whole = (name) => ({ name, suite: name, options: {}, minutes: suites.find((suite) => suite.name === name).minutes, maySkip: true })

/** @type {(name: string, suite: string, minutes: number, options: Stage['options']) => Stage} */
const part = (name, suite, minutes, options) => ({ name, suite, options, minutes, maySkip: false })

/** @type {(name: string, guard: Pick<Stage, 'suite' | 'minutes' | 'options'>) => Stage} */
const fromGuard = (name, { suite, minutes, options }) => part(name, suite, minutes, options)

/** @type {Stage[]} */
export const stages = [
  ...suites.filter(({ inCi }) => inCi).map(({ name }) => whole(name)),
  whole('recovery'),
  part('upgrade', 'lab', 6, { FILES: 'clusters/upgrade' }),
  // The first of these tests upgrades the cluster to this build.
  part('failures', 'lab', 9, { FILES: 'clusters/five-hosts', TEST: 'from the previous release|tolerate the loss|lose power' }),
  fromGuard('host-checks', faultSample),
  part('docker-hosts', 'docker', 12, { FILES: 'docker/five-hosts,docker/contract', TEST: '^(?!.*solves the drill)' }),
  part('upstream', 'distribution', 9, {
    FILES: 'distribution/local.test,distribution/mixed',
    TEST: 'three control planes of v1.34|Quorate node on an upstream control plane',
  }),
  fromGuard('npm', install),
  fromGuard('containerd', containerd),
  { ...part('wine-smoke', 'wine', 6, { ONLY: 'smoke' }), maySkip: true },
  // A new seed can find a difference that earlier releases have too. The rotation looks for those.
  part('short-differential', 'differential', 4, { MINUTES: '1', SEED: '7', SEEDS: '2' }),
  fromGuard('short-soak', soak),
  fromGuard('short-sequences', sequences),
  { ...whole('conformance'), options: { PROCS: '8' } },
]

/**
 * Returns the suites that no stage runs whole, oldest result first. In a tie, a suite that a stage runs in part comes later.
 * @param {Results} results
 * @returns {Stage[]}
 */
export function rotation(results) {
  const ranAt = (/** @type {Stage} */ { name }) => results[name]?.finishedAt ?? ''
  const parts = (/** @type {Stage} */ { name }) => stages.filter(({ suite }) => suite === name).length
  return suites
    .filter(({ name }) => !stages.some((stage) => stage.name === name))
    .map(({ name }) => whole(name))
    .sort((a, b) => ranAt(a).localeCompare(ranAt(b)) || parts(a) - parts(b))
}

/**
 * Returns the stages that the options STAGES and ROTATE select.
 * @param {{ STAGES?: string, ROTATE?: string }} options
 * @param {Results} newest The newest results of any build.
 * @param {Results} own The results of this build.
 * @returns {Stage[]}
 */
export function selectStages({ STAGES = '', ROTATE = '' }, newest, own) {
  if (!/^\d*$/.test(ROTATE)) throw new Error(`ROTATE is "${ROTATE}". Set it to the number of rotating suites to run.`)
  const rotating = rotation(newest)
  const all = [...stages, ...rotating]
  const named = (STAGES.match(/[^\s,]+/g) ?? []).map((name) => {
    const stage = all.find((each) => each.name === name)
    if (stage) return stage
    throw new Error(`There is no stage named "${name}". Set STAGES to some of: ${all.map((each) => each.name).join(', ')}.`)
  })
  // A suite that has run with this build keeps its turn, or else a resumed check would choose additional ones.
  const due = [...rotating.filter(({ name }) => own[name]), ...rotating.filter(({ name }) => !own[name])].slice(0, Number(ROTATE))
  return [...new Set([...(named.length > 0 ? named : stages), ...due])]
}
