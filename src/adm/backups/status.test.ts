import { expect, it } from 'vitest'
import { backupStatusPath, backupStatusText, backupTaskName, parseBackupStatus } from './status.js'

const status = { succeededAt: '2027-01-08T12:00:00Z', lacksTest: true, history: 2, error: 'no quorum' }

it('is stored in format 1', () => {
  const text = '{"version":1,"succeededAt":"2027-01-08T12:00:00Z","lacksTest":true,"history":2,"error":"no quorum"}\n'
  expect([backupStatusText(status), parseBackupStatus(text)]).toEqual([text, status])
  expect(backupStatusPath).toMatch(/\/backup-status\.json$/)
})

it.each([undefined, '{', 'null', '[]', '{"succeededAt":1,"lacksTest":"yes","history":"2","error":{}}'])(
  'finds no outcome in %s',
  (text) => {
    expect(Object.values(parseBackupStatus(text)).filter(Boolean)).toEqual([])
  },
)

it('keeps the name of the task that installed timers run', () => {
  expect(backupTaskName).toBe('backup')
})
