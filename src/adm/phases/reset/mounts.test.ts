import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { mountsUnder, umountOptions } from './mounts.js'

it('lists only the mounts under a directory, deepest first and unescaped', () => {
  const text = [
    '22 1 8:1 / / rw - ext4 /dev/sda1 rw',
    '30 22 0:40 / /var/lib/kubelet/pods/a/volumes/x rw - tmpfs tmpfs rw',
    '31 30 0:41 / /var/lib/kubelet/pods/a/volumes/x/in\\040side rw - tmpfs tmpfs rw',
    '32 22 0:42 / /var/lib/kubelet-other rw - tmpfs tmpfs rw',
  ].join('\n')
  expect(mountsUnder(text, '/var/lib/kubelet')).toEqual(['/var/lib/kubelet/pods/a/volumes/x/in side', '/var/lib/kubelet/pods/a/volumes/x'])
})

it.skipIf(process.platform === 'win32')('finds the mounts of a directory that is a symbolic link (skipped on Windows)', () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'quorate-mounts-')))
  onTestFinished(() => rmSync(root, { recursive: true }))
  mkdirSync(`${root}/disk`)
  symlinkSync(`${root}/disk`, `${root}/kubelet`)
  const volume = `${root}/disk/pods/a/volumes/x`
  expect(mountsUnder(`30 22 0:40 / ${volume} rw - nfs server:/data rw`, `${root}/kubelet`)).toEqual([volume])
})

it("translates kubeadm's unmount flags, and rejects other values", () => {
  expect(umountOptions()).toEqual(['-f'])
  expect(umountOptions(['MNT_FORCE', 'MNT_DETACH', 'UMOUNT_NOFOLLOW'])).toEqual(['-f', '-l'])
  expect(() => umountOptions(['MNT_EXPIRE'])).toThrow('unsupported value "MNT_EXPIRE"')
})
