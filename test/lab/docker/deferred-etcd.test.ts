/** A new compact node runs no etcd. Each test starts from such a node, and does something that needs etcd. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { describeLaptop, soon } from '../../support/engine/as-user.js'

describeLaptop('docker', 'a compact node whose etcd has not started', (laptop) => {
  const node = 'quorate-default-cp-1'
  const quorate = (...args) => laptop.user.quorate(...args)
  const kubectl = (...args) => laptop.user.must('kubectl', args, { timeoutMs: 60_000 })
  const runsEtcd = async () => /^etcd$/m.test(await laptop.engine.run(['exec', node, 'ps', '-e', '-o', 'comm=']))
  const identity = () => kubectl('get', 'configmap', 'kept', '--output=jsonpath={.metadata.uid} {.metadata.resourceVersion}')
  let kept

  beforeEach(async () => {
    await quorate('up', '--driver=docker', '--control-plane=compact', '--control-planes=1', '--workers=0')
    await kubectl('create', 'configmap', 'kept')
    kept = await identity()
    await kubectl('get', 'componentstatuses')
    expect(await runsEtcd()).toBe(false)
  })

  afterEach(() => quorate('delete'))

  it('takes a snapshot without a restart of any component, and restores it', async () => {
    const snapshot = `${laptop.user.home}/snapshot.db`
    await quorate('etcd', 'snapshot', 'save', snapshot, '-c', 'default')
    expect(await runsEtcd()).toBe(true)
    expect(await identity()).toBe(kept)
    const { components } = JSON.parse(await quorate('status', '-o', 'json'))
    expect(components.map(({ restarts }) => restarts)).toEqual([0, 0, 0, 0])
    await kubectl('delete', 'configmap', 'kept')
    await quorate('etcd', 'snapshot', 'restore', snapshot, '-c', 'default', '--force')
    await vi.waitFor(async () => expect(await identity()).toBe(kept), soon)
  })

  it('has every acknowledged write after a power failure', async () => {
    await laptop.engine.restart({ hard: true })
    await vi.waitFor(async () => expect(await identity()).toBe(kept), soon)
    expect(await runsEtcd()).toBe(true)
  })

  it('accepts a second control plane node', async () => {
    await quorate('node', 'add', '--control-plane')
    const inSecond = await quorate(
      'ssh',
      'cp-2',
      '--',
      'kubectl',
      '--server=https://cp-2:6443',
      'get',
      'configmap',
      'kept',
      '--output=yaml',
    )
    expect(inSecond).toContain(kept.split(' ')[0])
    expect(await identity()).toBe(kept)
  })
})
