/** Tests webhook and file-based authorization on a complete API server over HTTPS. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { KeyPair } from '../../pki/certificates.js'
import { ApiserverHost } from '../testdata/apiserver-host.js'
import { type HttpsServer, httpsServer } from '../testdata/https-server.js'

interface Review {
  readonly spec: { readonly user: string; readonly group?: string[]; readonly resourceAttributes?: { readonly resource: string } }
}

describe('authorization', () => {
  const host = new ApiserverHost()
  const asked: Review[] = []
  let webhook: HttpsServer
  let jane: KeyPair
  beforeAll(async () => {
    await host.start()
    jane = await host.user('jane', 'dev')
    webhook = await httpsServer((_, body) => {
      const review = JSON.parse(body) as Review
      asked.push(review)
      const { resourceAttributes } = review.spec
      return { ...review, status: { allowed: resourceAttributes?.resource === 'pods', denied: resourceAttributes?.resource === 'secrets' } }
    })
    host.write('authz.kubeconfig', webhook.kubeconfig('/authorize'))
  })
  afterAll(async () => {
    await webhook.close()
    await host.stop()
  })

  it('calls the webhooks whose conditions match, in order, and reloads its file', async () => {
    const configure = (user: string) => {
      const remote = {
        timeout: '3s',
        subjectAccessReviewVersion: 'v1',
        failurePolicy: 'Deny',
        matchConditionSubjectAccessReviewVersion: 'v1',
        connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: '/authz.kubeconfig' },
        matchConditions: [{ expression: `request.user == '${user}'` }],
      }
      const authorizers = [
        { type: 'Webhook', name: 'remote', webhook: remote },
        { type: 'RBAC', name: 'rbac' },
      ]
      host.write(
        'authz.yaml',
        JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthorizationConfiguration', authorizers }),
      )
    }
    configure('jane')
    const server = await host.apiserver('--authorization-config=/authz.yaml')
    const status = async (path: string, client = jane) => (await server.ask(`/api/v1/${path}`, { client })).status
    expect([await status('pods'), await status('secrets'), await status('nodes')]).toEqual([200, 403, 403])
    expect(await status('pods', await host.user('joe'))).toBe(403)
    expect(asked.every(({ spec }) => spec.user === 'jane')).toBe(true)
    const metrics = await server.ask('/metrics', { client: host.admin })
    expect(metrics.text).toContain('apiserver_authorization_decisions_total{decision="allowed",name="remote",type="Webhook"} 1')
    for (const line of ['authentication_attempts{result="success"} ', 'authorization_attempts_total{result="no-opinion"} 2'])
      expect(metrics.text).toContain(line)

    configure('somebody')
    await vi.waitFor(async () => expect(await status('pods')).toBe(403), { timeout: 10_000, interval: 100 })
    await server.stop()
  })

  it('follows its modes in order, with files for ABAC and the webhook', async () => {
    const spec = { group: 'dev', namespace: '*', resource: 'nodes', readonly: true }
    host.write('abac.jsonl', JSON.stringify({ apiVersion: 'abac.authorization.kubernetes.io/v1beta1', kind: 'Policy', spec }))
    const flags = ['--authorization-policy-file=/abac.jsonl', '--authorization-webhook-config-file=/authz.kubeconfig']
    const server = await host.apiserver('--authorization-mode=ABAC,Webhook', ...flags)
    const status = async (path: string) => (await server.ask(`/api/v1/${path}`, { client: jane })).status
    expect([await status('nodes'), await status('pods'), await status('secrets'), await status('services')]).toEqual([200, 200, 403, 403])
    expect(asked.at(-1)?.spec.group).toContain('dev')
    const rules = await server.ask('/apis/authorization.k8s.io/v1/selfsubjectrulesreviews', {
      method: 'POST',
      client: jane,
      body: { spec: { namespace: 'default' } },
    })
    // Only ABAC can list its rules.
    expect(rules.status).toBe(403)
    await server.stop()
    await expect(host.apiserver('--authorization-mode=ABAC')).rejects.toThrow(
      '--authorization-policy-file is required with --authorization-mode=ABAC',
    )
  })
})
