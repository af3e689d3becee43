import { expect, it } from 'vitest'
import { describeLaptop, engineObjects, expectE2e } from '../../support/engine/as-user.js'

describeLaptop('podman', 'a lab in Podman', (laptop) => {
  it('comes up', async () => {
    expect(await laptop.user.quorate('up', '--driver=podman', '--control-planes=1', '--workers=1')).toContain('All nodes are Ready (2)')
  })

  it('passes `quorate e2e`', () => expectE2e(laptop))

  it('starts again with `up` after a restart of the engine', async () => {
    await laptop.engine.restart({ hard: true })
    expect(await laptop.user.quorate('up')).toContain('All nodes are Ready (2)')
  })

  it('starts again after its containers and network are pruned', async () => {
    await laptop.user.quorate('down')
    await laptop.engine.run(['system', 'prune', '--force'])

    const output = await laptop.user.quorate('up')

    expect(output).toContain('Restoring the removed container of cp-1')
    expect(output).not.toContain('Warning')
  })

  it('is saved, and starts as a copy with the files of its nodes', async () => {
    const file = 'saved.tar.gz'
    await laptop.user.quorate('ssh', 'worker-1', '--', 'sh', '-c', 'echo prepared > /etc/prepared')
    await laptop.user.quorate('save', 'default', file)

    await laptop.user.quorate('up', 'copy', `--restore=${file}`)

    expect(await laptop.user.quorate('ssh', 'worker-1', '-c', 'copy', '--', 'cat', '/etc/prepared')).toBe('prepared\n')
    await laptop.user.quorate('delete', 'copy')
  })

  it('is deleted completely, even with a paused node', async () => {
    await laptop.user.quorate('pause', 'worker-1')
    await laptop.user.quorate('delete')
    expect(await engineObjects(laptop)).toEqual([])
  })
})
