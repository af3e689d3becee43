import { expect, it } from 'vitest'
import { killContainers } from './kill.js'

it.each([
  { when: 'it survives in cgroup v1', killCode: 1, power: 'on', version: '1', thawed: ['target'] },
  { when: 'it stays paused in cgroup v1', killCode: 1, power: 'paused', version: '1', thawed: ['target'] },
  { when: 'the engine kills it', killCode: 0, power: 'on', version: '1', thawed: [] },
  { when: 'it has already exited', killCode: 1, power: 'off', version: '1', thawed: [] },
  { when: 'it survives in cgroup v2', killCode: 1, power: 'on', version: '2', thawed: [] },
] as const)('thaws $thawed for a container when $when', async ({ killCode, power, version, thawed }) => {
  const commands: (readonly string[])[] = []
  const info = JSON.stringify({ OSType: 'linux', Architecture: 'amd64', CgroupVersion: version, ServerVersion: '28.0.0' })
  const run = async (args: readonly string[]) => {
    commands.push(args)
    return { code: args[0] === 'kill' ? killCode : 0, stdout: args[0] === 'info' ? info : 'image\n', stderr: '' }
  }
  const list = async () => [
    { id: 'target', name: 'cp-1', power },
    { id: 'other', name: 'cp-2', power: 'paused' as const },
  ]
  await killContainers({ engine: { kind: 'docker', run }, list, label: 'lab=1' }, ['target'])
  expect(commands.filter(([verb]) => verb === 'run').map((args) => args.at(-1))).toEqual(thawed)
})
