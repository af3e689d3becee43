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
    ['--ip-family is ipv4, not dual', '--control-plane is compact, not pods'],
  ],
])('compares %j with the stored settings %j', (values, stored, differences) => {
  expect(storedValueDifferences(values, stored)).toEqual(differences)
})
