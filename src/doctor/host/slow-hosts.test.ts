import { expect, test } from 'vitest'
import { diagnose } from '../verdict/diagnose.js'
import { diagnoseHosts } from '../testdata/fake-view.js'
import { networkedHost } from '../testdata/networked-hosts.js'
import { etcdMembers } from './control-plane/etcd/members.js'
import { examineWatched } from './failed-reads.js'
import { shellView } from './shell-view.js'
import { withSlowParts } from './slow-parts.js'
import { sshConnection } from './ssh.js'
import { failedRead } from './view.js'
import { kubeletConnection } from './worker/kubelet-connection.js'

const slow = { '--max-time 3 ': { code: 28 }, '/v3/': JSON.stringify({ header: { member_id: '1' }, leader: '1' }), curl: 'HTTP/2 200' }

test('a slow etcd member and a slow API server are not down', async () => {
  const diagnosis = await diagnoseHosts([etcdMembers, kubeletConnection], [networkedHost(1, { programs: slow })], { lacksKubeconfig: true })
  expect(diagnosis).toMatchObject({ verdict: 'healthy', observations: [{ cause: 'etcd member node-1 responds slowly' }] })
})

test.each([
  [true, slow],
  [false, { curl: { code: 28 } }],
])("the parts that fail a lab's quick probes serve only if they respond later: %s", async (isServing, programs) => {
  const failed = { isServing: false, isRunning: true, message: '' }
  const host = networkedHost(1, { programs }, { components: ['etcd', 'kube-apiserver'].map((name) => ({ ...failed, name })) })
  expect(await withSlowParts({ hosts: [host], shared: [{ ...failed, name: 'store', startCommand: '' }] })).toMatchObject({
    hosts: [{ components: [{ isServing }, { isServing }] }],
    shared: [{ isServing }],
  })
})

test('a read that times out counts in the verdict, even if the check continues without it', async () => {
  const host = networkedHost(1)
  const view = { ...host.view, list: () => Promise.reject(failedRead('no result')) }
  const examination = await examineWatched([etcdMembers], { nowMs: 0, shared: [], hosts: [{ ...host, view }] })
  expect(diagnose([examination])).toMatchObject({ verdict: 'inconclusive', causes: [], notChecked: [{ why: 'node-1: no result' }] })
})

test('over SSH, programs that time out lose only themselves, and a lost host is given up', async () => {
  let hung = 0
  let isLost = false
  const view = await sshConnection('node', undefined, async (argv) => {
    if (isLost || argv.at(-1)?.includes('hang')) throw failedRead(`timeout ${++hung}`)
    return { code: 0, stdout: '--quorate-doctor--\n0\n', stderr: '' }
  }).open()
  for (let at = 0; at < 10; at++) await expect(view.run(['hang', `unit-${at}`])).rejects.toThrow('timeout')
  expect(await view.run(['date'])).toMatchObject({ code: 0 })
  isLost = true
  await Promise.allSettled(Array.from({ length: 100 }, (_, at) => view.run(['hang', `${at}`])))
  expect(hung).toBeLessThan(30)
})

test('a file that hangs does not lose the files that are read with it', async () => {
  const view = shellView(
    'node',
    async (argv) => ({ code: argv.includes('/nfs') ? 124 : 0, stdout: `=${btoa('text')}\n`, stderr: '' }),
    String,
  )
  expect(await Promise.allSettled(['/nfs', '/etc/hosts'].map(view.file))).toMatchObject([{ status: 'rejected' }, { value: 'text' }])
})
