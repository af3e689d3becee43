/** The contract of `save` and `up --restore`. A cluster that cannot be saved says so. */
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { resources } from '../../client/resources.js'
import { unsetFields } from '../config/options.js'
import { isEngine } from '../engine/engine.js'
import { listClusters } from '../list.js'
import { withSavedCluster } from '../saved/reader.js'
import { restoreCluster } from '../saved/restore.js'
import { saveCluster } from '../saved/save.js'
import { type ContractOptions, expectError, Fixture, name, progress, waitMs } from './fixture.contract.js'

export function savedTests(fixture: Fixture, options: ContractOptions): void {
  const work = { progress, signal: new AbortController().signal }
  const file = (): string => fixture.path('saved.tar.gz')
  const save = (): Promise<unknown> => saveCluster(fixture.context, name, file(), work)

  if (options.runtime !== 'sim' && !isEngine(options.driver)) {
    it('is rejected, because the nodes use the files of this machine', async () => {
      await expectError('NotSupported', save)
      expect(existsSync(file())).toBe(false)
    })
    return
  }

  const restore = (copy: Fixture, path: string): Promise<unknown> =>
    withSavedCluster(path, (saved) => {
      const { store, settings } = saved.manifest.cluster
      return restoreCluster(copy.context, {
        ...unsetFields,
        ...options,
        ...work,
        name: copy.name,
        store,
        layout: { settings },
        waitMs,
        saved,
      })
    })
  const newHome = (): Fixture => {
    const copy = new Fixture(options, 'copy')
    onTestFinished(() => copy.remove(), waitMs)
    return copy
  }

  it('starts a copy in another home, next to the original', async () => {
    const hasHosts = fixture.cluster.capabilities.hosts
    await createConfigMap(fixture, 'before')
    if (hasHosts) await fixture.cluster.node(fixture.worker).shell('tee /etc/saved /var/lib/saved', 'saved\n')
    await save()
    expect(await fixture.cluster.status()).toMatchObject({ state: 'Running', apiAnswers: true })
    if (process.platform !== 'win32') expect(statSync(file()).mode & 0o777).toBe(0o600)
    await createConfigMap(fixture, 'original')

    const copy = newHome()
    await restore(copy, file())
    await createConfigMap(copy, 'copy')
    await Promise.all([copy.untilHealthy(), fixture.untilHealthy()])
    expect([await configMapNames(fixture), await configMapNames(copy)]).toEqual([
      ['before', 'original'],
      ['before', 'copy'],
    ])
    if (hasHosts) expect(await copy.cluster.node(copy.worker).shell('cat /etc/saved /var/lib/saved')).toBe('saved\nsaved\n')
    await expectError('ClusterExists', () => restore(copy, file()))
  })

  it('leaves no cluster after a file that is cut off', async () => {
    const [copy, truncated] = [newHome(), fixture.path('truncated.tar.gz')]
    writeFileSync(truncated, readFileSync(file()).subarray(0, -2_000))
    await expectError('SavedClusterDamaged', () => restore(copy, truncated))
    expect(await listClusters(copy.context)).toEqual([])
    expect(existsSync(copy.path('clusters', copy.name))).toBe(false)
  })
}

const labels = { contract: 'saved' }

async function createConfigMap(fixture: Fixture, configMap: string): Promise<void> {
  const metadata = { name: configMap, namespace: 'default', labels }
  await fixture.withClient((client) => client.resource(resources.configMaps).create({ metadata }))
}

async function configMapNames(fixture: Fixture): Promise<(string | undefined)[]> {
  const { items } = await fixture.withClient((client) => client.resource(resources.configMaps).list({ labelSelector: 'contract=saved' }))
  return items.map(({ metadata }) => metadata.name)
}
