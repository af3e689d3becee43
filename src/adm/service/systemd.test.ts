import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { nodeFiles } from '../machine/node-files.js'
import { kubeletSpec } from './kubelet-service.js'
import { systemdService, unitText } from './systemd.js'

const unit = '/etc/systemd/system/kubelet.service'
const dropIn = `${unit}.d/10-kubeadm.conf`
const [earlier, current] = [
  { node: '/usr/bin/node', entry: '/old/quorate.js' },
  { node: '/usr/bin/node', entry: '/new/quorate.js' },
]

/** Returns a host whose unit file holds the flags, as releases without the drop-in wrote it. */
function earlierHost() {
  const root = mkdtempSync(join(tmpdir(), 'quorate-systemd-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const files = nodeFiles(root)
  files.write(unit, unitText({ ...kubeletSpec, dropIn: undefined }, earlier))
  return { files, service: systemdService(kubeletSpec, files, current, async () => undefined) }
}

describe('the kubelet service of an earlier release', () => {
  it('gets the drop-in when it starts again, and leaves nothing when it is removed', async () => {
    const { files, service } = earlierHost()
    expect(await service.launched()).toEqual(earlier)
    await service.start()
    expect(await service.launched()).toEqual(current)
    expect(files.read(dropIn)).toContain('--kubeconfig=')
    await service.remove()
    expect(files.list('/etc/systemd/system')).toEqual([])
  })

  it("keeps an administrator's drop-in of the same name, and its flags in the unit file", async () => {
    const { files, service } = earlierHost()
    files.write(dropIn, '[Service]\nNice=-5\n')
    await service.start()
    expect(files.read(unit)).toMatch(/^ExecStart=\S+ \/new\/quorate.js kubelet .*--kubeconfig=/m)
    await service.remove()
    expect(files.read(dropIn)).toBe('[Service]\nNice=-5\n')
  })
})

describe("an administrator's unit file", () => {
  const text = '[Service]\nExecStart=/opt/bin/kubelet\n'

  it('is saved once before it is replaced', async () => {
    const { files, service } = earlierHost()
    files.write(unit, text)

    await service.start()
    await service.start()
    await service.remove()

    expect(files.list('/etc/systemd/system').map((name) => files.read(`/etc/systemd/system/${name}`))).toEqual([text])
  })

  it('stays when the service is removed', async () => {
    const { files, service } = earlierHost()
    files.write(unit, text)

    await service.remove()

    expect(files.read(unit)).toBe(text)
  })
})
