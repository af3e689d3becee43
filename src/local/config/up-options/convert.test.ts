import { expect, it } from 'vitest'
import { storedValueDifferences } from '../layout/differences.js'
import { fieldsFrom, flagOfSetting, settingsFrom } from './convert.js'

it.each([
  [{ init: true, podNetwork: true }, {}, {}],
  [{ allowKernelModules: true }, { kernelModules: true }, {}],
  [{ podNetwork: false }, { noPodNetwork: true }, {}],
  [{ registry: 'localhost:5001' }, { registry: 'localhost:5001' }, {}],
  [{ controlPlane: 'pods' }, {}, {}],
  [{ controlPlane: 'services' }, { controlPlaneServices: true }, {}],
  [{ ipFamily: 'dual', distribution: 'upstream' }, {}, {}],
  [{ etcd: 'stacked', workers: 0, init: false }, {}, { store: 'stacked', workers: 0, init: false }],
])('%j becomes the settings %j and the fields %j', (values, settings, fields) => {
  expect([settingsFrom(values), fieldsFrom(values)]).toStrictEqual([settings, fields])
})

it('keeps the order of the settings in cluster.json', () => {
  const values = { podNetwork: false, registry: 'a:1', faults: true, zones: ['a'], allowKernelModules: true, controlPlane: 'compact' }
  expect(Object.keys(settingsFrom(values))).toEqual(['compact', 'kernelModules', 'zones', 'faults', 'registry', 'noPodNetwork'])
})

it.each([
  ['mirrors', '--registry-mirror'],
  ['compact', '--control-plane'],
  ['ipFamily', '--ip-family'],
  ['podSubnet', '--config'],
])('attributes the setting %s to %s', (setting, flag) => {
  expect(flagOfSetting(setting)).toBe(flag)
})

it.each([
  [{}, { compact: true, ipFamily: 'dual' }, []],
  [{ controlPlane: 'pods', ipFamily: 'ipv4' }, {}, []],
  [{ controlPlane: 'pods' }, { controlPlaneServices: true }, ['--control-plane is services, not pods']],
  [
    { ipFamily: 'dual', controlPlane: 'pods' },
    { compact: true },
    ['--control-plane is compact, not pods', '--ip-family is ipv4, not dual'],
  ],
])('compares %j with the stored settings %j', (values, stored, differences) => {
  expect(storedValueDifferences(values, stored)).toEqual(differences)
})
