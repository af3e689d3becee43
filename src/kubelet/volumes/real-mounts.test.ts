import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { runWithPrivateMounts, whyNoMounts } from './testdata/private-mounts.js'

const why = whyNoMounts()

describe.skipIf(why !== undefined)(`volumes with real mounts${why ? ` (${why})` : ''}`, () => {
  it('are read-only in containers if they are read-only on the node', { timeout: 60_000 }, async () => {
    const readOnly = await runWithPrivateMounts(fileURLToPath(new URL('testdata/read-only-scenario.ts', import.meta.url)))
    expect(readOnly).toEqual(['protected', 'protected/file', 'link'])
  })

  it('are resized in place if they are in memory', { timeout: 60_000 }, async () => {
    const sizes = await runWithPrivateMounts(fileURLToPath(new URL('testdata/resize-scenario.ts', import.meta.url)))
    expect(sizes).toEqual({ mounted: 8, grown: 16, cappedByPod: 12, belowUsage: 'failed', afterRestart: 4 })
  })

  it('enforce limits, block symlink escapes, survive a restart and are cleaned up', { timeout: 60_000 }, async () => {
    const found = await runWithPrivateMounts<Record<string, unknown>>(fileURLToPath(new URL('testdata/mount-scenario.ts', import.meta.url)))
    expect(found).toMatchObject({
      memoryBytes: 8 * 2 ** 20,
      memoryGroup: 2000,
      memoryMode: '3777',
      labels: 'a="b"',
      named: 'a="b"',
      subPath: 'through the subPath',
      subPathMode: '2775',
      inside: 'through the subPath',
      swapped: 'through the subPath',
      afterRestart: { kept: 'x' },
      left: { mounts: [{ path: '/kubelet/memory', type: 'tmpfs' }], files: [], pod: false },
      nfs: { readOnly: true, asked: expect.stringMatching(/^-o .*\bro\b/) },
      nfsLeft: [],
      data: 'through the subPath',
    })
    // Volumes are set up concurrently, so their order varies.
    const mounts = (found.mounts as { path: string }[]).toSorted((a, b) => (a.path < b.path ? -1 : 1))
    expect(mounts).toEqual([
      { path: '/kubelet/memory', type: 'tmpfs' },
      { path: '/kubelet/pods/u/volume-subpaths/data/c/2', type: expect.any(String) },
      { path: '/kubelet/pods/u/volumes/kubernetes.io~empty-dir/memory', type: 'tmpfs' },
    ])
    expect((found.afterRestart as { mounts: number }).mounts).toBe(4)
    const escapes = found.escapes as Record<string, string>
    expect(escapes.link).toMatch(/not within volume path/)
    expect(escapes.below).toMatch(/not within volume path/)
    expect(escapes.made).toMatch(/ENOTDIR|ELOOP/)
    expect(escapes.dots).toMatch(/must not contain '\.\.'/)
  })
})
