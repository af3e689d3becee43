import { expect, it } from 'vitest'
import { kubernetesVersion } from '../../api/version.js'
import { realClock } from '../../base/real-clock.js'
import type { LocalContext } from '../../local/context.js'
import { thisPlatform } from '../../local/home/platform.js'
import { serveRelease, temporaryDirectory } from '../../local/upstream/testdata/release-server.js'
import { silentProgress } from '../local/progress.js'
import { obtainImageRelease, versionReport } from './image-release.js'

it.runIf(process.platform === 'linux')("gets the image's release, or else a cached one of its minor version, or else none", async () => {
  const env = { QUORATE_KUBERNETES_MIRROR: (await serveRelease()).url }
  const context = { home: temporaryDirectory(), platform: thisPlatform(), clock: realClock() } as LocalContext
  const options = { env, progress: silentProgress, signal: new AbortController().signal }
  const obtain = (version: string) => obtainImageRelease(context, version, { name: 'this machine', cgroupV2: false }, options)
  expect(await obtain('v1.34.0')).toEqual({ obstacle: expect.stringContaining('HTTP 404') })
  expect(await obtain('v1.34.3')).toEqual({ version: 'v1.34.3' })
  expect(await obtain('v1.34.0')).toEqual({ version: 'v1.34.3', obstacle: expect.stringContaining('HTTP 404') })
  expect(await obtain('v1.29.2')).toEqual({ obstacle: expect.stringContaining('not supported') })
  expect(await obtain('v1.35.0')).toEqual({ obstacle: expect.stringContaining('cgroup v2') })
})

it("names the version that runs, and warns unless it is the image's", () => {
  expect(versionReport('v1.34.3', { version: 'v1.34.3' }, true)).toEqual({ isWarning: false, text: expect.stringContaining('v1.34.3') })
  expect(versionReport('v1.34.0', { version: 'v1.34.3' }, true).isWarning).toBe(true)
  expect(versionReport('v1.33.1', undefined, true)).toEqual({ isWarning: true, text: expect.stringContaining(kubernetesVersion) })
})
