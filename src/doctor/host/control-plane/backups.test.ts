import { expect, it } from 'vitest'
import { type BackupStatus, backupStatusPath, backupStatusText } from '../../../adm/backups/status.js'
import { backupSettingsPath } from '../../../adm/config/backups.js'
import { unitPath } from '../../../adm/timers/task.js'
import { diagnoseBundle } from '../../bundle/replay.js'
import { collectScene } from '../../bundle/testdata/planted.js'
import { type FakeMachine, fakeHost } from '../../testdata/fake-view.js'
import { backups } from './backups.js'

const nowMs = Date.UTC(2027, 0, 8, 12)
const [recent, old] = ['2027-01-08T00:00:00Z', '2027-01-07T23:59:59Z']
const timerPath = unitPath('backup', 'timer')
const waiting = { '.timer': 'ActiveState=active\nLastTriggerUSecMonotonic=0\n' }
const stopped = { '.timer': 'ActiveState=inactive\nLastTriggerUSecMonotonic=0\n' }
const triggered = { '.timer': 'ActiveState=active\nLastTriggerUSecMonotonic=10min\n' }
const settings = (fields: string) => ({ [backupSettingsPath]: `apiVersion: quorate.dev/v1alpha1\nkind: BackupConfiguration\n${fields}` })

function machine(status: BackupStatus, programs: FakeMachine['programs'], files: FakeMachine['files'] = {}): FakeMachine {
  return { files: { [timerPath]: '[Timer]', [backupStatusPath]: backupStatusText(status), ...files }, programs }
}

const findings = (host: FakeMachine) => backups.run({ nowMs, hosts: [fakeHost('cp-1', host)], shared: [] })

it.each([
  ['a recent backup', machine({ succeededAt: recent }, triggered)],
  ['a new node', machine({}, waiting)],
  ['a node that has just booted', machine({ succeededAt: old }, waiting)],
  ['a first backup that is running', machine({}, { ...triggered, '.service': 'SubState=start\n' })],
  ['a node without the timer', machine({}, stopped, { [timerPath]: undefined })],
  ['a masked timer', machine({}, stopped, { [timerPath]: '' })],
  ['backups that are off', machine({ error: 'no' }, triggered, settings('disabled: true'))],
])('reports nothing for %s', async (_, host) => {
  expect(await findings(host)).toEqual([])
})

it.each([
  ['a failure', machine({ succeededAt: recent, error: 'no space' }, waiting), 'the latest backup on cp-1 failed'],
  ['invalid settings', machine({ error: 'not valid' }, triggered, settings('disabled: [')), 'failed'],
  ['a missing backup', machine({}, triggered), 'no backup from the last 12 hours'],
  ['a stopped timer', machine({}, stopped), 'no backup'],
  ['an old backup', machine({ succeededAt: old }, triggered), 'no backup'],
  ['a backup from the future', machine({ succeededAt: '2099-01-01T00:00:00Z' }, triggered), 'no backup'],
  ['an untested backup', machine({ succeededAt: recent, lacksTest: true }, triggered), 'cannot test'],
])('reports %s as a risk', async (_, host, cause) => {
  expect(await findings(host)).toMatchObject([{ cause: expect.stringContaining(cause), isRisk: true }])
})

it.each([
  ['a failure', machine({ error: 'cannot copy' }, triggered), /latest backup on \S+ failed/],
  ['a missing backup', machine({}, triggered), /has no backup/],
])('finds %s in a bundle', async (_, host, cause) => {
  const { bundle } = await collectScene({ host })
  expect(JSON.stringify(await diagnoseBundle(bundle, 'bundle'))).toMatch(cause)
})

it.each([
  ['a new node', machine({}, waiting)],
  [
    'backups that are off',
    machine({}, triggered, settings('disabled: true\ncopyCommand: [curl, -T, $(BACKUP_DIR), -u, "bob:hunter2xyz"]')),
  ],
])('reports nothing for %s in a bundle', async (_, host) => {
  const { bundle } = await collectScene({ host })
  expect(JSON.stringify(await diagnoseBundle(bundle, 'bundle'))).not.toContain('has no backup')
  expect(JSON.stringify(bundle)).not.toContain('hunter2xyz')
})
