import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { parseState, writeState } from '../../home/cluster-state.js'
import { clusterPaths } from '../../home/paths.js'
import { withSavedCluster } from '../../saved/reader.js'
import { lab, manifestOf } from '../../saved/testdata/manifests.js'
import { writeSavedCluster } from '../../saved/writer.js'
import { withCurrentSettings } from './earlier-settings.js'

const urls = 'http://0.0.0.0:2381'
const current = { compact: true, kubeProxy: { mode: 'nftables' }, etcdArgs: [{ name: 'unsafe-no-fsync', value: 'true' }] }

describe.each([
  [{ kubeProxyMode: 'nftables' }, { kubeProxy: { mode: 'nftables' } }],
  [
    { compact: true, kubeProxyMetricsAddress: '0.0.0.0:10249', etcdMetricsUrls: urls },
    { compact: true, kubeProxy: { metricsBindAddress: '0.0.0.0:10249' }, etcdArgs: [{ name: 'listen-metrics-urls', value: urls }] },
  ],
  [current, current],
])('the stored settings %j', (settings, expected) => {
  it('open in cluster.json', () => {
    const paths = clusterPaths(scratchDirectory(), 'old')
    writeState(paths, { name: 'old', settings })
    expect(parseState(paths)).toStrictEqual({ name: 'old', settings: expected })
  })

  it('open in a saved cluster', async () => {
    const file = join(scratchDirectory(), 'saved.tar.gz')
    await writeSavedCluster(file, manifestOf({ ...lab, settings }), [], { signal: new AbortController().signal, onProgress() {} })
    expect(await withSavedCluster(file, async ({ manifest }) => manifest.cluster.settings)).toStrictEqual(expected)
  })
})

it.each([[null], ['text'], [{ name: 'plain' }], [{ settings: 'damaged' }]])('leaves %j to the validation', (cluster) => {
  expect(withCurrentSettings(cluster)).toBe(cluster)
})
