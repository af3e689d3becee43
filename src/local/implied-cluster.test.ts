import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { remove, writeFileAtomically } from '../base/node/files.js'
import { clusterPaths } from './home/paths.js'
import { thisPlatform } from './home/platform.js'
import { clusterToChange, clusterToDelete, impliedClusterName, recordSubject } from './implied-cluster.js'

const names = ['default', 'work', 'copy', 'prod']

/** All clusters have the same CA, as copies do. */
function kubeconfig(name: string): string {
  const cluster = { server: `https://127.0.0.1:${7000 + names.indexOf(name)}`, 'certificate-authority-data': btoa('CA') }
  return JSON.stringify({
    'current-context': 'a',
    contexts: [{ name: 'a', context: { cluster: 'a' } }],
    clusters: [{ name: 'a', cluster }],
  })
}

/** Returns the choices of a command that reads, one that changes, and `delete`. */
function choicesAfter(history: string): string[] {
  const home = mkdtempSync(join(tmpdir(), 'quorate-implied-'))
  onTestFinished(() => remove(home))
  const context = { home, platform: thisPlatform(), kubeconfigVariable: join(home, 'config') }
  for (const [verb, name] of history.split(', ').map((step) => step.split(' '))) {
    const paths = clusterPaths(home, name)
    if (verb !== 'use') recordSubject(context, name)
    if (verb === 'up') writeFileAtomically(paths.state, '{}')
    if (verb === 'up') writeFileAtomically(paths.kubeconfig, kubeconfig(name))
    if (verb === 'up' || verb === 'use') writeFileAtomically(context.kubeconfigVariable, kubeconfig(name))
    if (verb === 'delete') for (const path of [paths.dir, context.kubeconfigVariable]) remove(path)
  }
  return [impliedClusterName, clusterToChange, clusterToDelete].map((choose) => {
    try {
      return choose(context)
    } catch (error) {
      return error.code
    }
  })
}

it.each([
  ['use prod', 'default default default'],
  ['up work', 'work work work'],
  ['up work, use prod', 'work work work'],
  ['up work, up default', 'default default default'],
  ['up work, up default, use prod', 'default default default'],
  ['up default, up work', 'default BadUsage BadUsage'],
  ['up default, up copy, use default', 'default default default'],
  ['up work, up copy', 'default default default'],
  ['up work, up default, delete default', 'work default default'],
  ['up work, up default, delete default, use work', 'work work default'],
  ['up work, fail-to-create default', 'work work default'],
  ['up work, up default, delete default, up work', 'work work work'],
  ['up work, delete work, up copy', 'copy copy copy'],
])('after %s, reading, changing and deleting choose: %s', (history, choices) => {
  expect(choicesAfter(history)).toEqual(choices.split(' '))
})
