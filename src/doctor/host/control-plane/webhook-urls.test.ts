import { expect, test } from 'vitest'
import { realClock } from '../../../base/real-clock.js'
import { freePort } from '../../../base/testdata/free-ports.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { diagnoseHosts, fakeHost } from '../../testdata/fake-view.js'
import { manifest } from '../../testdata/networked-hosts.js'
import { testLoopback } from '../test-loopback.js'
import { webhookUrls } from './webhook-urls.js'

test.each<[string, number[], string, string?, string?]>([
  ['Ignore', [28, 7], 'unhealthy', 'delays all requests for pods by 3 s: the connection to https://hook.example times out'],
  ['Ignore', [7], 'healthy', 'is skipped for all requests for pods'],
  ['Fail', [6], 'unhealthy', 'rejects all requests for pods'],
  ['Fail', [28, 0], 'healthy'],
  ['Fail', [56], 'healthy'],
  ['Fail', [28], 'healthy', undefined, '--egress-selector-config-file=/egress.yaml'],
])(
  'a webhook with the policy %s and the curl results %j leaves the cluster %s',
  async (failurePolicy, codes, verdict, cause, flag = '-v') => {
    const rules = [{ operations: ['*'], resources: ['pods'] }]
    const webhooks = [{ name: 'audit', failurePolicy, timeoutSeconds: 3, rules, clientConfig: { url: 'https://hook.example/private' } }]
    const api = { known: { validatingWebhookConfigurations: [{ metadata: { name: 'rules' }, webhooks }] } } as unknown as Snapshot
    const hosts = codes.map((code) => fakeHost(`cp-${code}`, { files: manifest('kube-apiserver', [flag]), programs: { curl: { code } } }))
    const causes = cause ? [{ cause: expect.stringContaining(cause) }] : []
    expect(await diagnoseHosts([webhookUrls], hosts, { api })).toMatchObject({ verdict, causes })
  },
)

test('a cluster of processes tests only the loopback addresses', async () => {
  const port = await freePort()
  expect(await testLoopback(`https://127.0.0.1:${port}`, realClock())).toBe('fails')
  await expect(testLoopback(`https://0.0.0.0:${port}`, realClock())).rejects.toThrow('not tested')
})
