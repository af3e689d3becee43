import { expect, it } from 'vitest'
import { inotifyLimitFile } from '../../../local/linux/inotify-probe.js'
import { diagnoseBundle } from '../../bundle/replay.js'
import { collectScene } from '../../bundle/testdata/planted.js'
import type { Finding } from '../../findings/check.js'
import { fakeHost, type FakeMachine } from '../../testdata/fake-view.js'
import { inotify } from './inotify.js'

function findings(programs: FakeMachine['programs'], cluster?: string): Promise<readonly Finding[]> {
  const host = fakeHost('worker-1', { files: { [inotifyLimitFile]: '128\n' }, programs })
  return inotify.run({ nowMs: 0, hosts: [host], shared: [], cluster })
}

it('reports nothing while an instance is free', async () => {
  expect(await findings({ perl: '1' })).toEqual([])
})

it('reports exhaustion as a risk while the services work', async () => {
  expect(await findings({ perl: '0' })).toMatchObject([
    { isRisk: true, commands: [expect.stringContaining('sysctl -w fs.inotify.max_user_instances=')] },
  ])
})

it('reports exhaustion as the cause of a failed service', async () => {
  const [finding] = await findings({
    perl: '0',
    containerd: 'LoadState=loaded\nActiveState=active\nSubState=running\nInvocationID=a1\n',
    journalctl: 'failed to create fsnotify watcher: too many open files',
  })

  expect(finding?.cause).toContain('fs.inotify.max_user_instances is exhausted on worker-1')
  expect(finding?.isRisk).toBeUndefined()
  expect(finding?.commands).toContain('systemctl restart containerd')
})

it("does not advise setting the limit inside a lab's host", async () => {
  expect(await findings({ perl: '0' }, 'lab')).toMatchObject([{ remedy: expect.stringContaining('runs the lab'), commands: [] }])
})

it('does not pass a host that it cannot measure', async () => {
  await expect(findings({})).rejects.toThrow('needs root and perl')
})

it('finds the same in a bundle', async () => {
  const { bundle } = await collectScene({ host: { files: { [inotifyLimitFile]: '8192\n' }, programs: { perl: '0' } } })

  expect(JSON.stringify(await diagnoseBundle(bundle, 'bundle'))).toContain('max_user_instances is exhausted')
})
