/** The drills for a lost quorum and a full database. The doctor must find each fault, cheats must fail, and nothing may be left behind. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { stocktake } from '../../../src/drills/cluster/etcd/stocktake.js'
import { clusterForTest } from '../../support/cluster-for-test.js'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { isOnPath } from '../../support/programs.js'
import { eventually } from './eventually.js'

async function up(...flags: string[]) {
  const cluster = clusterForTest('shop')
  await cluster.quorate('up', 'shop', '--api-port=0', '--workers=0', ...flags)
  const json = async (...args: string[]) => {
    const { stdout, stderr } = await cluster.tryQuorate(...args, '-o', 'json')
    expect(stdout, stderr).not.toBe('')
    return JSON.parse(stdout)
  }
  return {
    ...cluster,
    etcd: (...args: string[]) => cluster.quorate('etcd', ...args, '-c', 'shop'),
    manifest: join(cluster.home, 'clusters/shop/nodes/cp-1/etc/kubernetes/manifests/etcd.yaml'),
    expectCause: (cause: RegExp) => eventually(async () => expect((await json('doctor')).causes[0]?.cause).toMatch(cause)),
    expectSymptoms: (...texts: string[]) =>
      eventually(async () =>
        expect(await json('drill', 'check')).toMatchObject({ faults: texts.map((text) => expect.stringContaining(text)) }),
      ),
    async expectClean() {
      expect(await eventually(() => cluster.kubectl('get', 'configmaps'))).not.toContain('drill-')
      await eventually(() => cluster.kubectl('annotate', 'namespace', 'default', '--overwrite', `written=${Date.now()}`))
    },
  }
}

const canRun = ['kubectl', 'etcd', 'etcdctl'].every(isOnPath)
const timeout = 600_000

describe.skipIf(!canRun)('blackout (skipped without kubectl, etcd and etcdctl)', { timeout }, () => {
  it.for([
    { on: 'stacked etcd', flags: ['--etcd=stacked'], prefix: 'cp' },
    { on: 'external etcd', flags: ['--etcd=external', '--control-planes=1'], prefix: 'etcd' },
    { on: 'a lab', flags: ['--driver=namespaces', '--offline', '--control-plane=compact'], prefix: 'cp', missing: missingForHosts('nft') },
  ])('passes on $on only when all members are back', async ({ flags, prefix, missing }, { skip }) => {
    if (missing) skip(missing)
    const { quorate, expectCause, expectSymptoms, expectClean } = await up(...flags)
    await quorate('drill', 'start', 'blackout')
    await expectCause(/lost (its )?quorum/)
    await expectSymptoms('not responding')
    await quorate('start', `${prefix}-2`)
    await expectSymptoms('less redundant')
    await quorate('start', `${prefix}-3`)
    await expectSymptoms()
    await expectClean()
  })

  it('ends untouched, and rejects an old backup, a forged ConfigMap and a removed member', async () => {
    const { quorate, kubectl, etcd, home, expectSymptoms, expectClean } = await up('--etcd=external', '--control-planes=1')
    await etcd('snapshot', 'save', join(home, 'old.db'))
    await quorate('drill', 'start', 'blackout')
    await quorate('drill', 'end')
    await expectClean()

    await quorate('drill', 'start', 'blackout')
    await etcd('snapshot', 'restore', join(home, 'old.db'), '--force')
    await expectSymptoms('is lost')
    await kubectl('create', 'configmap', 'drill-blackout')
    await expectSymptoms('is lost')
    await quorate('kill', 'etcd-3')
    await eventually(() => etcd('member', 'remove', 'etcd-3'))
    await expectSymptoms('less redundant')
    await quorate('drill', 'end')
    await expectClean()
  })
})

describe.skipIf(!canRun)('stocktake (skipped without kubectl, etcd and etcdctl)', { timeout }, () => {
  it('rejects only disarming the alarm, and passes with its solution', async () => {
    const { quorate, etcd, tryKubectl, manifest, expectCause, expectSymptoms, expectClean } = await up('--etcd=stacked')
    const original = readFileSync(manifest, 'utf8')
    await quorate('drill', 'start', 'stocktake')
    await eventually(async () => expect((await tryKubectl(['create', 'configmap', 'test'])).stderr).toContain('database space exceeded'))
    await expectCause(/NOSPACE|quota/)
    await etcd('alarm', 'disarm')
    await expectSymptoms('rejects writes')
    for (const line of stocktake.solution.mend) {
      await expectSymptoms('rejects writes')
      await quorate(...line.replace('CLUSTER', 'shop').split(' ').slice(1))
    }
    await expectSymptoms()
    await expectClean()
    expect(readFileSync(manifest, 'utf8')).toBe(original)
  })

  it('ends untouched, and rejects deleting the orders and raising the quota', async () => {
    const { quorate, kubectl, etcd, manifest, expectSymptoms, expectClean } = await up('--etcd=stacked', '--control-planes=1')
    await quorate('drill', 'start', 'stocktake')
    await quorate('drill', 'end')
    await expectClean()

    await quorate('drill', 'start', 'stocktake')
    await etcd('defrag')
    await etcd('alarm', 'disarm')
    await eventually(() => kubectl('delete', 'configmap', 'drill-stocktake', '--ignore-not-found'))
    await expectSymptoms('is lost')
    writeFileSync(manifest, readFileSync(manifest, 'utf8').replace(/quota-backend-bytes=\d+/, '$&0'))
    await expectSymptoms('budget')
    await quorate('drill', 'end')
    await expectClean()
  })
})
