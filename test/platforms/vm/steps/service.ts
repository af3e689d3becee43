/** Runs a web server and a client that reaches it through DNS and a Service. */
import assert from 'node:assert/strict'
import { type Api, testImage } from '../api.js'
import { eventually } from '../waiting.js'

/** The limits of both pods. */
export const limits = { cpu: '500m', memory: '64Mi' }

/** The page is a Secret, so the server works only while its volume is mounted. */
export async function createService(api: Api, serverNode: string, clientNode: string, image = testImage): Promise<void> {
  await eventually(() => api.get('/api/v1/namespaces/default/serviceaccounts/default'))
  await api.kubectl(['create', 'secret', 'generic', 'page', '--from-literal=index.html=hello\n'])
  await api.kubectl(['create', 'service', 'nodeport', 'web', '--tcp=80:8080'])
  await api.createPod(
    'web',
    serverNode,
    {
      image,
      resources: { limits },
      command: ['httpd', '-f', '-p', '8080', '-h', '/page'],
      volumeMounts: [{ name: 'page', mountPath: '/page' }],
    },
    { volumes: [{ name: 'page', secret: { secretName: 'page' } }] },
  )
  await api.createPod('client', clientNode, { image, resources: { limits } })
  await api.untilPod('web')
  await api.untilPod('client')
}

export async function reachService(api: Api): Promise<void> {
  assert.equal(await eventually(() => api.exec('client', 'timeout', '30', 'wget', '-qO-', 'http://web.default')), 'hello\n')
}
