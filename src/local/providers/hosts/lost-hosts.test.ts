import { expect, it } from 'vitest'
import { lostFlags } from './lost-hosts.js'

const host = (name: string, power: string, help = '  --lost <names>') => ({ name, power: async () => power, must: async () => help })
const hosts = [host('off', 'off'), host('paused', 'paused'), host('checked', 'on'), host('unchecked', 'on')]
const lab = { hosts: () => hosts, addressOf: ({ name }) => name }
const flagsFor = (names: string[], named: string[] = [], on = hosts[2]) =>
  lostFlags(lab, on, { memberUrls: names.map((name) => `https://${name}:2379`), checked: [hosts[2]], named })

it('confirms every member except those on running hosts that were not checked', async () => {
  expect(await flagsFor(['off', 'paused', 'checked', 'unchecked', '[fd00::9]'])).toEqual(['--lost=off,paused,checked,fd00::9'])
  expect(await flagsFor(['unchecked'])).toEqual([])
})

it('passes on the names from the user', async () => {
  expect(await flagsFor(['unchecked'], ['unchecked'])).toEqual(['--lost=unchecked'])
})

it('passes no flag to a release that lacks it', async () => {
  expect(await flagsFor(['off'], [], host('checked', 'on', '  --dry-run'))).toEqual([])
})
