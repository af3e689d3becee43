import { describe, expect, it } from 'vitest'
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

  it('may deny, or have no opinion', async () => {
    expect(await webhook(() => ({ allowed: false, denied: true, reason: 'no' })).ask()).toEqual({ outcome: 'deny', reason: 'no' })
    expect(await webhook(() => ({ allowed: false })).ask()).toEqual({ outcome: 'no opinion', reason: '' })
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
