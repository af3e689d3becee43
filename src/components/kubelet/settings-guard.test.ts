import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { changesResult, type IgnoredSetting, noProfiler } from '../../component-base/ignored/ignored-settings.js'
import { invalidSetting, settingsGuard } from './settings-guard.js'

let rootDir: string
beforeEach(() => {
  rootDir = mkdtempSync(join(tmpdir(), 'quorate-guard-'))
})
afterEach(() => rmSync(rootDir, { recursive: true }))

const serious = (setting: string): IgnoredSetting => ({ setting, reason: 'it is not implemented', impact: changesResult })
const start = (...ignored: IgnoredSetting[]): void => settingsGuard({ rootDir, certDir: rootDir, logger: silentLogger })(ignored)

it('starts with a setting that changes no result', () => {
  expect(() => start({ setting: 'enableProfilingHandler', ...noProfiler })).not.toThrow()
})

it('rejects a setting that changes a result, also after the node has run', () => {
  expect(() => start(serious('cpuManagerPolicy'))).toThrow('cpuManagerPolicy is not honored: it is not implemented.')
  mkdirSync(join(rootDir, 'pods'))
  expect(() => start(serious('cpuManagerPolicy'))).toThrow('cpuManagerPolicy is not honored')
})

it.each(['pods', 'kubelet.crt'])('tolerates only the settings that a node had under an earlier release, which wrote %s', (name) => {
  writeFileSync(join(rootDir, name), '')
  start(serious('cpuManagerPolicy'))
  expect(() => start(serious('cpuManagerPolicy'))).not.toThrow()
  expect(() => start(serious('cpuManagerPolicy'), serious('tracing'))).toThrow('kubelet: tracing is not honored')
})

const invalid = (field: string): IgnoredSetting => invalidSetting({ field, rule: 'must not be negative' })

it('rejects an invalid value on a new node', () => {
  for (let starts = 0; starts < 2; starts++)
    expect(() => start(invalid('eventBurst'))).toThrow('the value of eventBurst is not honored: it must not be negative.')
})

it('tolerates the invalid values that a node had when its record had no version', () => {
  writeFileSync(join(rootDir, 'tolerated-settings'), 'cpuManagerPolicy\n')
  expect(() => start(invalid('eventBurst'), serious('tracing'))).toThrow(/kubelet: tracing is not honored[^.]*\.$/)
  expect(() => start(serious('cpuManagerPolicy'), invalid('eventBurst'))).not.toThrow()
  expect(() => start(invalid('registryBurst'))).toThrow('registryBurst')
})

it('tolerates only the gates of the previous Kubernetes version that a node had with it', () => {
  writeFileSync(join(rootDir, 'tolerated-settings'), '# version 2\n')
  const gates = ['featureGates.NodeSwap', '--feature-gates=ContainerStopSignals=false'].map(serious)
  expect(() => start(...gates, serious('featureGates.Typo'))).toThrow(/kubelet: featureGates.Typo is not honored[^.]*\.$/)
  expect(() => start(...gates)).not.toThrow()
  expect(() => start(serious('featureGates.ExecProbeTimeout'))).toThrow('ExecProbeTimeout')
})
