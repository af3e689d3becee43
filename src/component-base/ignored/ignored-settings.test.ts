import { expect, it, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { changesResult, ignoredFields, logIgnored, noProfiler, warningsAndErrors } from './ignored-settings.js'

it('warns about a harmless setting, and rejects one that changes a result', () => {
  const ignored = ignoredFields(
    { profiling: true, port: 1, mode: 'known' },
    {
      profiling: noProfiler,
      port: { reason: 'there is no port', impact: changesResult },
      mode: { reason: 'there is one mode', impact: changesResult, accepted: ['known'] },
      unset: { reason: 'it is not implemented', impact: changesResult },
    },
  )
  expect(warningsAndErrors(ignored, 'File: ')).toEqual({
    warnings: ['File: profiling is not honored: Quorate serves no profiling endpoints.'],
    errors: ['File: port is not honored: there is no port.'],
  })
})

it('lets a component start with a harmless setting, but not with one that changes a result', () => {
  const warn = vi.fn()
  logIgnored({ ...silentLogger, warn }, [{ setting: '--profiling', ...noProfiler }])
  expect(warn).toHaveBeenCalledWith('Ignoring a setting', expect.objectContaining({ setting: '--profiling' }))
  expect(() => logIgnored(silentLogger, [{ setting: '--port', reason: 'there is no port', impact: changesResult }])).toThrow(
    '--port is not honored: there is no port.',
  )
})
