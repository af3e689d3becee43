import { expect, it } from 'vitest'
import { resultsInLog } from './log.js'

const log = `[ReportBeforeSuite] PASSED [0.036 seconds]
[ReportBeforeSuite] 
------------------------------
• [5.302 seconds]
[sig-node] Pods should start [Conformance] [sig-node, Conformance]
/test/pods.go:10
------------------------------
SSS
------------------------------
S [SKIPPED] [0.006 seconds]
[sig-storage] Volumes [Driver: disk] [BeforeEach] [Testpattern: Inline] should mount [sig-storage, Driver: disk]

  [SKIPPED] Only supported for providers [azure] (not skeleton)
------------------------------
• [FAILED] [41.462 seconds]
[sig-apps] Job [It] should finish [sig-apps]

  Timeline >>
  [FAILED] in [It] - /test/job.go:20
  << Timeline

  [FAILED] no pod came
  In [It] at: /test/job.go:20
------------------------------
• [TIMEDOUT] [300.000 seconds]
[sig-apps] Job [DeferCleanup (Each)] should wait

  [TIMEDOUT] A node timeout occurred
------------------------------
• [INTERRUPTED] [9.000 seconds]
[sig-apps] Job [It] should go [sig-apps]
`

it('reads the name, outcome and reason of each finished test', () => {
  expect(resultsInLog(log)).toEqual([
    { name: '[sig-node] Pods should start [Conformance]', outcome: 'passed', message: '' },
    {
      name: '[sig-storage] Volumes [Driver: disk] [Testpattern: Inline] should mount',
      outcome: 'skipped',
      message: 'Only supported for providers [azure] (not skeleton)',
    },
    { name: '[sig-apps] Job should finish', outcome: 'failed', message: 'no pod came' },
    { name: '[sig-apps] Job should wait', outcome: 'failed', message: 'A node timeout occurred' },
  ])
})

it('reads the name of a test with a version constraint', () => {
  const name = '[sig-network] Services should work [FutureConformance]'
  const [result] = resultsInLog(`• [30.931 seconds]\n${name} [sig-network, FutureConformance] [Conformance: [>=1.41]]\n`)
  expect(result.name).toBe(name)
})

const serialLog = `[SynchronizedBeforeSuite] PASSED [0.192 seconds]
------------------------------
SSS
------------------------------
[sig-node] Pods should start [Conformance] [sig-node, Conformance]
/test/pods.go:10
  STEP: Creating a pod
  ------------------------------
  Automatically polling progress:
  ------------------------------
• [0.093 seconds]
------------------------------
[sig-storage] Volumes should mount [sig-storage]
  [SKIPPED] in [BeforeEach] - /test/volumes.go:5
S [SKIPPED] [0.006 seconds]
[sig-storage] Volumes [BeforeEach] should mount [sig-storage]

  [SKIPPED] no driver
------------------------------
[sig-apps] Job should finish [sig-apps]
  [FAILED] in [It] - /test/job.go:20
• [FAILED] [41.462 seconds]
[sig-apps] Job [It] should finish [sig-apps]

  [FAILED] no pod came
------------------------------
[sig-apps] Job should crash [sig-apps]
/test/job.go:30
`

it('reads a serial run, which prints the name before the outcome', () => {
  expect(resultsInLog(serialLog)).toEqual([
    { name: '[sig-node] Pods should start [Conformance]', outcome: 'passed', message: '' },
    { name: '[sig-storage] Volumes should mount', outcome: 'skipped', message: 'no driver' },
    { name: '[sig-apps] Job should finish', outcome: 'failed', message: 'no pod came' },
  ])
})
