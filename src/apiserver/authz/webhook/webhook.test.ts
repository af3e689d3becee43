import { describe, expect, it } from 'vitest'
import { CelError } from '../../../api/cel/values.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import type { Attributes, Decision } from '../authorizer.js'
import { unionAuthorizers } from '../union.js'
import { compileCondition } from './access-review.js'
import { webhookAuthorizer, type WebhookAuthorizerOptions } from './webhook.js'

const asked: Attributes = {
  user: { name: 'jane', groups: ['dev'] },
  verb: 'list',
  resource: {
    group: '',
    version: 'v1',
    resource: 'pods',
    subresource: '',
    namespace: 'ns',
    name: '',
    fieldSelector: 'spec.nodeName=n1',
    labelSelector: 'app in (a,b)',
  },
}

function webhook(answer: () => object | Error, more: Partial<WebhookAuthorizerOptions> = {}) {
  const clock = new VirtualClock()
  const sent: { spec: object }[] = []
  const authorizer = webhookAuthorizer({
    name: 'remote',
    version: 'v1',
    authorizedMs: 1_000,
    unauthorizedMs: 100,
    failurePolicy: 'NoOpinion',
    conditions: [],
    clock,
    evaluated: () => undefined,
    async ask(body) {
      sent.push(JSON.parse(body) as { spec: object })
      const status = answer()
      if (status instanceof Error) throw status
      return JSON.stringify({ status })
    },
    ...more,
  })
  return { clock, sent, authorizer, ask: async (of = asked) => authorizer.authorize(of) }
}

describe('an authorization webhook', () => {
  it('receives the request attributes with selectors, and is called again when the cached decision expires', async () => {
    const { sent, ask, clock } = webhook(() => ({ allowed: true, reason: 'fine' }))
    expect(await Promise.all([ask(), ask()])).toEqual([
      { outcome: 'allow', reason: 'fine' },
      { outcome: 'allow', reason: 'fine' },
    ])
    expect(sent).toHaveLength(1)
    expect(sent[0]).toMatchObject({
      kind: 'SubjectAccessReview',
      apiVersion: 'authorization.k8s.io/v1',
      spec: {
        user: 'jane',
        groups: ['dev'],
        resourceAttributes: {
          verb: 'list',
          version: 'v1',
          resource: 'pods',
          namespace: 'ns',
          fieldSelector: { requirements: [{ key: 'spec.nodeName', operator: 'In', values: ['n1'] }] },
          labelSelector: { requirements: [{ key: 'app', operator: 'In', values: ['a', 'b'] }] },
        },
      },
    })
    await clock.advance(999)
    await ask()
    expect(sent).toHaveLength(1)
    await clock.advance(1)
    await ask()
    expect(sent).toHaveLength(2)
  })

  it.each([
    [{ allowed: true }, { outcome: 'allow', reason: '' }, 1_000],
    [{ allowed: false }, { outcome: 'no opinion', reason: '' }, 100],
    [{ allowed: false, denied: true, reason: 'no' }, { outcome: 'deny', reason: 'no' }, 100],
    [{ allowed: true, denied: true }, { outcome: 'deny', reason: '', error: expect.any(String) }, 100],
  ])('turns the status %j into %j, for %i ms', async (status, decision, ms) => {
    const results = []
    const { ask, clock } = webhook(() => status, { evaluated: (result) => results.push(result) })
    expect(await ask()).toEqual(decision)
    await clock.advance(ms - 1)
    expect(await ask()).toEqual(decision)
    expect(results).toEqual(['success'])
    await clock.advance(1)
    await ask()
    expect(results).toHaveLength(2)
  })

  it.each([
    ['another user', { ...asked, user: { name: 'joe', groups: ['dev'] } }, {}],
    ['a TTL of zero', asked, { authorizedMs: 0 }],
    ['a long request', { ...asked, verb: 'x'.repeat(10_000) }, {}, true],
  ])('is called again for %s', async (_, request, options, isRepeated = false) => {
    const { ask, sent } = webhook(() => ({ allowed: true }), options)
    await ask(isRepeated ? request : asked)
    await ask(request)
    expect(sent).toHaveLength(2)
  })

  it.each([
    [['dev'], { group: ['dev'] }],
    [[], {}],
  ])('receives the groups %j under their older name in v1beta1', async (groups, expected) => {
    const { ask, sent } = webhook(() => ({ allowed: true }), { version: 'v1beta1' })
    await ask({ user: { name: 'jane', groups }, verb: 'get', path: '/' })
    expect(sent[0].spec).toStrictEqual({ user: 'jane', nonResourceAttributes: { path: '/', verb: 'get' }, ...expected })
  })

  it.each([
    [[true, new CelError('first'), new CelError('second')], 'Deny', { outcome: 'deny', reason: '', error: 'first' }],
    [[new CelError('first')], 'NoOpinion', { outcome: 'no opinion', reason: '' }],
    [[new CelError('first'), false], 'Deny', { outcome: 'no opinion', reason: '' }],
  ])('is not called if its conditions give %j under the policy %s', async (values, failurePolicy, decision) => {
    const { ask, sent } = webhook(() => ({ allowed: true }), { conditions: values.map((value) => () => value), failurePolicy })
    expect(await ask()).toEqual(decision)
    expect(sent).toEqual([])
  })

  it('is retried with growing delays if its response has no status', async () => {
    const [times, results] = [[], []]
    const { ask, clock } = webhook(() => void times.push(clock.monotonic()), { evaluated: (result) => results.push(result) })
    const [decision] = await Promise.all([ask(), clock.advance(5_000)])
    expect(decision).toMatchObject({ outcome: 'no opinion', error: expect.stringContaining('no status') })
    expect(times.map((ms) => Math.floor(ms - times[0]))).toEqual([0, 500, 1_250, 2_375, 4_062])
    expect(results).toEqual(['error'])
  })

  it('cannot list the rules of a user', () => {
    const { authorizer } = webhook(() => ({ allowed: true }))
    expect(authorizer.rulesFor(asked.user, '')).toMatchObject({ resourceRules: [], nonResourceRules: [], incomplete: true })
  })

  it('is called only if all conditions match, and applies failurePolicy to a condition error', async () => {
    const conditions = ["has(request.resourceAttributes) && request.resourceAttributes.namespace == 'ns'", "request.user != 'root'"].map(
      (expression) => {
        const compiled = compileCondition(expression)
        if ('error' in compiled) throw new Error(compiled.error)
        return compiled.condition
      },
    )
    const { ask, sent } = webhook(() => ({ allowed: true }), { conditions })
    expect((await ask()).outcome).toBe('allow')
    expect((await ask({ ...asked, user: { name: 'root', groups: [] } })).outcome).toBe('no opinion')
    expect((await ask({ user: asked.user, verb: 'get', path: '/healthz' })).outcome).toBe('no opinion')
    expect(sent).toHaveLength(1)
    const failing = compileCondition("request.nonResourceAttributes.path == '/x'")
    if ('error' in failing) throw new Error(failing.error)
    const strict = webhook(() => ({ allowed: true }), { conditions: [failing.condition], failurePolicy: 'Deny' })
    expect((await strict.ask()).outcome).toBe('deny')
  })

  it('is retried when unreachable, and then follows its failurePolicy', async () => {
    const outcome = async (failurePolicy: 'NoOpinion' | 'Deny') => {
      const { authorizer, clock, sent } = webhook(() => new Error('away'), { failurePolicy })
      const decision = Promise.resolve(unionAuthorizers([authorizer]).authorize(asked))
      let settled: Decision | undefined
      void decision.then((value) => (settled = value))
      while (!settled) await clock.advance(500)
      return { ...settled, tries: sent.length }
    }
    expect(await outcome('NoOpinion')).toEqual({ outcome: 'no opinion', reason: '', error: 'webhook authorizer "remote": away', tries: 5 })
    expect(await outcome('Deny')).toMatchObject({ outcome: 'deny' })
  })
})
