import { expect, test } from 'vitest'
import { withPodRetry } from './retries.js'

const crashing = { state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: { terminated: { exitCode: 1 } } }
const pulling = { state: { waiting: { reason: 'ImagePullBackOff' } } }

test.each([
  [crashing, { emptyDir: {} }, []],
  [crashing, { configMap: { name: 'web' } }, ['kubectl delete pod web -n shop']],
  [pulling, { emptyDir: {} }, ['kubectl delete pod web -n shop']],
])('a pod with the status %j and the volume %j gets the retry %j', async (status, volume, retry) => {
  const subject = { kind: 'Pod', namespace: 'shop', name: 'web' }
  const pod = {
    metadata: { ...subject, ownerReferences: [{ kind: 'ReplicaSet', name: 'web', controller: true }] },
    spec: { containers: [], volumes: [{ name: 'data', ...volume }] },
    status: { containerStatuses: [{ name: 'main', ...status }] },
  }
  const check = withPodRetry({ run: async () => [{ about: [subject] }] })
  expect(await check.run({ pods: [pod] })).toMatchObject([{ retry }])
})
