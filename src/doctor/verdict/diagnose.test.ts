import { expect, test } from 'vitest'
import { StatusError } from '../../api/status.js'
import { fullDisclosure } from '../findings/difference-text.js'
import type { Check, Finding } from '../findings/check.js'
import { diagnose } from './diagnose.js'
import { examine } from '../findings/examination.js'
import { logQuote } from '../logs/evidence.js'
import { commandText, lastResort } from '../objects/kubectl.js'
import type { Subject } from '../objects/subject.js'

const pod: Subject = { kind: 'Pod', namespace: 'shop', name: 'web-1' }
const node: Subject = { kind: 'Node', namespace: '', name: 'a' }
const deployment: Subject = { kind: 'Deployment', namespace: 'shop', name: 'web' }

const finding = (cause: string, about: Subject[], because: Subject[] = [], more: Partial<Finding> = {}): Finding => ({
  cause,
  about,
  because,
  evidence: [],
  remedy: '',
  ...more,
})
const check = (id: string, ...findings: Finding[]): Check<undefined> => ({
  id,
  area: 'node',
  title: id,
  explanation: { reads: '', manually: '', commands: [] },
  run: async () => findings,
})
const diagnosisOf = async (...checks: Check<undefined>[]) => diagnose([await examine(checks, undefined)])

test('an effect is reported under its root cause, over any number of steps', async () => {
  const { causes } = await diagnosisOf(
    check('workloads', finding('web has no replicas', [deployment], [pod])),
    check('pods', finding('web-1 is not ready', [pod], [node])),
    check('nodes', finding('a is off', [node])),
  )
  expect(causes).toHaveLength(1)
  expect(causes[0]).toMatchObject({ cause: 'a is off', check: 'nodes', leadsTo: ['web-1 is not ready', 'web has no replicas'] })
})

test('a symptom that nothing explains is a cause itself', async () => {
  const { causes } = await diagnosisOf(check('workloads', finding('web has no replicas', [deployment], [pod])))
  expect(causes.map(({ cause, leadsTo }) => [cause, leadsTo])).toEqual([['web has no replicas', []]])
})

test('findings that explain each other are all causes: none is lost', async () => {
  const { causes } = await diagnosisOf(check('circle', finding('one', [pod], [node]), finding('two', [node], [pod])))
  expect(causes.map(({ cause }) => cause).sort()).toEqual(['one', 'two'])
})

test('a risk does not explain what fails now', async () => {
  const { causes } = await diagnosisOf(
    check('risk', finding('one replica', [pod], [], { isRisk: true })),
    check('pods', finding('web-1 is not ready', [deployment], [pod])),
  )
  expect(causes.map(({ cause }) => cause)).toEqual(['web-1 is not ready', 'one replica'])
})

test('a latent finding is reported only if it explains another one', async () => {
  const latent = (about: Subject) => finding('has no pods', [about], [], { isLatent: true })
  const { causes } = await diagnosisOf(check('services', latent(pod), latent(node)), check('pods', finding('crashes', [deployment], [pod])))
  expect(causes.map(({ cause, leadsTo }) => [cause, leadsTo])).toEqual([['has no pods', ['crashes']]])
})

test('a report on one namespace has its problems and their causes', async () => {
  const elsewhere: Subject = { ...pod, namespace: 'other' }
  const all = [finding('a is off', [node]), finding('web-1 is lost', [pod], [node]), finding('other is ill', [elsewhere])]
  const { causes } = diagnose([await examine([check('all', ...all)], undefined)], 'shop')
  expect(causes.map(({ cause, leadsTo }) => [cause, leadsTo])).toEqual([['a is off', ['web-1 is lost']]])
})

test('failures come before risks, and causes with more effects come first', async () => {
  const { causes } = await diagnosisOf(
    check('risk', finding('soon', [], [], { isRisk: true })),
    check('lone', finding('alone', [pod])),
    check('root', finding('root', [node]), finding('follows', [deployment], [node])),
  )
  expect(causes.map(({ cause }) => cause)).toEqual(['root', 'alone', 'soon'])
})

test('infrastructure comes before an application, even with fewer effects', async () => {
  const dns: Subject = { kind: 'Pod', namespace: 'kube-system', name: 'coredns-1' }
  const { causes } = await diagnosisOf(
    check('shop', finding('shop crashes', [pod]), finding('shop is down', [deployment], [pod])),
    check('dns', finding('the DNS crashes', [dns])),
  )
  expect(causes.map(({ cause }) => cause)).toEqual(['the DNS crashes', 'shop crashes'])
})

test('a likely failure that nothing confirms comes after a certain failure, even in the infrastructure', async () => {
  const { causes } = await diagnosisOf(
    check('all', finding('a guess', [node], [], { confidence: 'likely', symptom: 'status' }), finding('crash', [pod])),
  )
  expect(causes.map(({ cause }) => cause)).toEqual(['crash', 'a guess'])
})

test('a check without permission is listed as not checked, and the others still run', async () => {
  const refused: Check<undefined> = {
    ...check('refused'),
    run: () =>
      Promise.reject(
        new StatusError({ code: 403, reason: 'Forbidden', message: 'secrets is forbidden: ...', details: { kind: 'secrets' } }),
      ),
  }
  const { notChecked, checked, causes } = await diagnosisOf(refused, check('pods', finding('ill', [pod])))
  expect(notChecked).toEqual([{ check: 'refused', why: 'no permission to read secrets' }])
  expect([checked, causes.length]).toEqual([1, 1])
})

test('an effect follows the effect that explains it, even if it also names the root cause', async () => {
  const all = [finding('no replicas', [deployment], [node, pod]), finding('pod lost', [pod], [node]), finding('off', [node])]
  expect((await diagnosisOf(check('all', ...all))).causes[0]?.leadsTo).toEqual(['pod lost', 'no replicas'])
})

test('a cycle is the root cause of its effects, unless another finding explains it', async () => {
  const cycle = [finding('effect', [], [pod]), finding('one', [pod], [node]), finding('two', [node], [pod, deployment])]
  const causesOf = async (...all: Finding[]) => (await diagnosisOf(check('all', ...all))).causes.map(({ cause }) => cause)
  expect((await causesOf(...cycle)).sort()).toEqual(['one', 'two'])
  expect(await causesOf(...cycle, finding('root', [deployment]))).toEqual(['root'])
})

test('a graph with 2^5000 paths has one root cause', async () => {
  const layer = (at: number): Subject => ({ ...pod, name: `layer-${at}` })
  const layers = Array.from({ length: 10_000 }, (_, at) => finding(`effect ${at}`, [layer((at >> 1) + 1)], [layer(at >> 1)]))
  const { causes } = await diagnosisOf(check('all', ...layers, finding('root', [layer(0)])))
  expect(causes.map(({ cause, leadsTo }) => [cause, leadsTo.length])).toEqual([['root', 10_000]])
})

test('a bug in one check makes the result inconclusive and hides no other finding', async () => {
  const broken = { ...check('broken'), run: () => Promise.reject(new TypeError('x is undefined')) }
  expect(await diagnosisOf(broken, check('fine'))).toMatchObject({
    verdict: 'inconclusive',
    notChecked: [{ check: 'broken', why: 'the check failed unexpectedly: x is undefined' }],
    checked: 1,
  })
  expect((await diagnosisOf(broken, check('nodes', finding('off', [node])))).verdict).toBe('unhealthy')
})

test('commands select the examined cluster, and a cause has the retries of its effects', async () => {
  const commands = ['kubectl get "$(kubectl api-resources)" | grep kubectl x', `ssh a 'true; kubectl get'"'"'; kubectl x' && kubectl top`]
  const all = [finding('off', [node], [], { remedy: 'Look.', commands }), finding('waits', [pod], [node], { retry: ['kubectl delete'] })]
  const [cause] = diagnose([await examine([check('all', ...all)], undefined)], undefined, { kubeconfig: '/a b', context: '$&' }).causes
  const kubectl = "kubectl --kubeconfig='/a b' --context='$&'"
  expect(cause?.commands).toEqual([
    `${kubectl} get "$(${kubectl} api-resources)" | grep kubectl x`,
    `ssh a 'true; kubectl get'"'"'; kubectl x' && ${kubectl} top`,
  ])
  expect(cause?.remedy).toBe(`Look. Run: ${cause?.commands.join(' && ')}`)
  expect(cause?.retry).toEqual([`${kubectl} delete`])
})

test('the remedy does not chain a last resort to its inspection', async () => {
  const commands = lastResort(node)
  const [cause] = diagnose([await examine([check('all', finding('off', [node], [], { remedy: 'Look.', commands }))], undefined)]).causes
  expect(cause?.commands).toEqual(commands.map(commandText))
  expect(cause?.remedy).toBe(`Look. The last resort is \`${cause?.commands[1]}\`, but inspect first. Run: ${cause?.commands[0]}`)
})

test('a logged error that was traced to a setting precedes one that more clients repeat', async () => {
  const logged = { isLogged: true, confidence: 'likely' } as const
  const logs = check(
    'logs',
    finding('api fails', [pod], [], logged),
    finding('client fails', [{ ...pod, name: 'client' }], [pod], logged),
    finding('worker fails', [{ ...pod, name: 'worker' }], [], { ...logged, origin: 'env[MODE] is empty' }),
  )
  const { causes } = diagnose([await examine([logs], undefined)])
  expect(causes.map(({ cause }) => cause)).toEqual(['worker fails; env[MODE] is empty', 'api fails'])
})

const likely = { confidence: 'likely' } as const
const edit = { subject: deployment, verb: 'changed', differences: [], disclosure: fullDisclosure, isOwn: true, isRelated: true }

test.each([
  ['a certain finding', {}, 'unhealthy'],
  ['a likely finding', likely, 'healthy'],
  ['a likely finding with a symptom', { ...likely, symptom: 'status' }, 'unhealthy'],
  ['a likely finding that quotes a log', { ...likely, evidence: [logQuote('refused')] }, 'unhealthy'],
  ['a guess', { isGuess: true }, 'healthy'],
  ['a guess about an object that was just edited', { isGuess: true, changes: [edit] }, 'unhealthy'],
  ['a guess after the edit of another object', { isGuess: true, changes: [{ ...edit, isOwn: false }] }, 'healthy'],
  ['a guess after the edit of an operator', { isGuess: true, changes: [{ ...edit, manager: 'loom-operator' }] }, 'healthy'],
  ['a risk after an edit', { isRisk: true, changes: [edit] }, 'healthy'],
])('%s alone gives the verdict that its symptom allows', async (_, more, verdict) => {
  const diagnosis = await diagnosisOf(check('all', finding('odd', [deployment], [], { rollback: ['undo'], ...more })))

  expect(diagnosis.verdict).toBe(verdict)
  expect(diagnosis.causes.map(({ isRisk, rollback }) => [isRisk, rollback])).toEqual([
    verdict === 'healthy' ? [true, []] : [undefined, ['undo']],
  ])
})

test.each([
  ['a symptom', {}, 'unhealthy'],
  ['another guess', { isGuess: true }, 'healthy'],
  ['a risk', { isRisk: true }, 'healthy'],
])('a guess that explains %s', async (_, effect, verdict) => {
  const all = [finding('odd', [node], [], { isGuess: true }), finding('effect', [pod], [node], effect)]

  expect(await diagnosisOf(check('all', ...all))).toMatchObject({ verdict, causes: [{ cause: 'odd', leadsTo: ['effect'] }] })
})

test('a guess does not swallow the bare symptom of its object', async () => {
  const all = [finding('odd', [pod], [], { isGuess: true }), finding('stuck', [pod], [], { isFallback: true })]

  expect(await diagnosisOf(check('all', ...all))).toMatchObject({ verdict: 'unhealthy', causes: [{ cause: 'odd', leadsTo: ['stuck'] }] })
})
