import { describe, expect, it } from 'vitest'
import { provisionedByAnnotation } from '../../api/well-known.js'
import { sourcesOfVolumes, sourcesWithClaims } from './claim-mounts.js'
import { lossesOf } from './losses.js'
import { at, pod } from './testdata/fake-cluster.js'
import { lab, manifestOf, simulation } from './testdata/manifests.js'

function mounting(target: string, readOnly = false) {
  const settings = { mounts: [{ source: '/home/a', target, readOnly }] }
  return { ...lab, nodes: [{ name: 'cp-1', settings }, { name: 'worker-1' }, { name: 'worker-2', settings }] }
}

const volume = (spec: object, annotations = {}) => ({
  metadata: { name: 'pv', annotations },
  spec: { accessModes: ['ReadWriteOnce'], ...spec },
})

function namesIn(pods: object[], volumes: object[] = []): string[] {
  const { paths, warnings } = lossesOf(mounting('/tmp/mounted'), pods, volumes)
  return [...paths.map(({ path, owner }) => `${path} of ${owner}`), ...warnings.map((each) => each.split(': ')[1])]
}

describe('the losses of a lab', () => {
  const ownedBy = (kind: string) => ({ metadata: { ownerReferences: [{ kind: 'Other' }, { kind }] } })

  it.each([
    ['/tmp/data', {}, '/tmp/data'],
    ['/var/../tmp/', {}, '/tmp'],
    ['/var/run/app', ownedBy('StatefulSet'), '/run/app'],
    ['/dev/shm/run', {}, '/dev/shm/run'],
    ['/run/logs', {}, '/run/logs'],
    ['/tmp/a.socks', {}, '/tmp/a.socks'],
    ['/tmp/data', ownedBy('DaemonSet'), '/tmp/data'],
    ['/tmp/mounted/a', { spec: { nodeName: 'worker-1' } }, '/tmp/mounted/a'],
    ['/tmp/mounted/a', {}, undefined],
    ['/tmp/data', { spec: { nodeName: undefined } }, undefined],
    ['/run/flannel', ownedBy('DaemonSet'), undefined],
    ['/run/proxy', ownedBy('Node'), undefined],
    ...['/', '/tmpdata', '/var/tmp', '/data', '/run', '/run/udev', '/run/containerd/io', '/var/run/docker.sock', '/run/xtables.lock'].map(
      (path) => [path, {}, undefined],
    ),
  ])('with the hostPath %s of %j are %s', (path, change, lost) => {
    const found = namesIn([pod('a', { ...change, spec: { ...change.spec, volumes: [{ hostPath: { path } }] } })])
    expect(found).toEqual(lost ? [`${lost} of Pod app/a`] : [])
  })

  it('include the other volumes in memory', () => {
    const volumes = [{ name: 'cache', emptyDir: { medium: 'Memory' } }, { emptyDir: {} }, { hostPath: { path: '/tmp/a', type: 'Socket' } }]
    expect(namesIn([pod('a', { spec: { volumes } })])).toEqual(['emptyDir cache of Pod app/a'])
  })

  const provisioned = (path: string) => volume({ hostPath: { path, type: 'DirectoryOrCreate' } }, { [provisionedByAnnotation]: 'a' })

  it.each([
    [volume({ local: { path: '/run/db' } }), '/run/db'],
    [volume({ hostPath: { path: '/tmp/hostpath_pv/own' } }), '/tmp/hostpath_pv/own'],
    [provisioned('/tmp/other/pv_a'), '/tmp/other/pv_a'],
    [provisioned('/tmp/hostpath_pv/pv_a'), undefined],
    [provisioned('/var/lib/hostpath_pv/pv_a'), undefined],
    [volume({ hostPath: { path: '/tmp/mounted' } }), undefined],
    [volume({ nfs: { path: '/tmp' } }), undefined],
  ])('with %j are %s', (each, lost) => {
    expect(namesIn([], [each])).toEqual(lost ? [`${lost} of PersistentVolume pv`] : [])
  })

  it('name each workload once whose running pods do not restart', () => {
    const spec = { restartPolicy: 'Never' }
    const ofJob = pod('a', { spec, metadata: { ownerReferences: [{ kind: 'Job', name: 'import', controller: true }] } })
    const others = [
      pod('done', { spec, status: { phase: 'Succeeded' } }),
      pod('leaving', { spec, metadata: { deletionTimestamp: at(0) } }),
      pod('retried', { spec: { restartPolicy: 'OnFailure' } }),
      { ...pod('new', { spec }), status: undefined },
    ]
    expect(namesIn([ofJob, ofJob, pod('shell', { spec }), ...others])).toEqual(['Job app/import, Pod app/shell'])
  })
})

describe('a mount has claims', () => {
  it.each([
    ...['/var/local-path-provisioner', '/opt/local-path-provisioner', '/var/lib/hostpath_pv', '/var/lib/hostpath_pv/a', '/var/lib'].map(
      (target) => [target, true],
    ),
    ['/var/local', false],
    ['/data', false],
  ])('on %s in any file: %s', (target, expected) => {
    expect(sourcesWithClaims(manifestOf(mounting(target)))).toEqual(expected ? ['/home/a'] : [])
  })

  it('if the file says so, unless it is read-only or no lab has it', () => {
    const clusters = [mounting('/data'), mounting('/data', true), { ...mounting('/data'), kind: simulation.kind }]
    expect(clusters.map((cluster) => sourcesWithClaims({ cluster, claimMounts: ['/home/a'] }))).toEqual([['/home/a'], [], []])
  })

  it.each([
    [{ hostPath: { path: '/mnt/data/db' } }, true],
    [{ local: { path: '/mnt//data/' }, accessModes: ['ReadOnlyMany', 'ReadWriteMany'] }, true],
    [{ hostPath: { path: '/mnt' } }, true],
    [{ hostPath: { path: '/mnt/database' } }, false],
    [{ hostPath: { path: '/mnt/data' }, accessModes: ['ReadOnlyMany'] }, false],
    [{ nfs: { path: '/mnt/data' } }, false],
  ])('with the volume %j: %s', (spec, expected) => {
    expect(sourcesOfVolumes(mounting('/mnt/data'), [volume(spec)])).toEqual(expected ? ['/home/a'] : [])
  })
})
