import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { kubernetesMinor } from '../../../../api/version.js'
import { pluginDirectory } from './containerd-service.js'
import { borrowed, hostPrograms } from './programs.js'

const recipe = ['Dockerfile', 'install-tools.sh', 'install-quorate.sh']
  .map((name) => readFileSync(new URL(`../../../../../node-image/${name}`, import.meta.url), 'utf8'))
  .join('\n')

const wordsOf = (variable: string): string[] => new RegExp(`^${variable}='([^']*)'`, 'm').exec(recipe)?.[1]?.split(/[\s|]+/) ?? []

it('the node image installs every package that a host needs', () => {
  const inEveryImage = [...wordsOf('packages'), ...wordsOf('runtime_packages')]
  expect(hostPrograms.filter((need) => !(need.isOptional ? wordsOf('course_packages') : inEveryImage).includes(need.package))).toEqual([])
})

it('the node image expects a kubectl within the supported version skew', () => {
  expect(wordsOf('kubectl_minors').map(Number)).toEqual([kubernetesMinor - 1, kubernetesMinor, kubernetesMinor + 1])
})

it.each([borrowed.node, borrowed.kubectl, borrowed.package, pluginDirectory])('the node image has %s', (path) => {
  expect(recipe.split(/\s+/)).toContain(path)
})
