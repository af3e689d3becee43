import { readFileSync } from 'node:fs'
import { kubernetesVersion } from '../../../../src/api/version.js'
import { must } from '../../programs.js'
import { go, goVariables, upstreamModule } from '../binaries.js'

/**
 * Points the Go module at the release that Quorate serves. Kubernetes refers to its own libraries by paths inside its repository, so a
 * module that depends on it has to replace each one with the published version.
 */
export async function pinRelease(): Promise<void> {
  const release = `k8s.io/kubernetes@${kubernetesVersion}`
  const listed = await must('go', ['list', '-m', '-json', release], { cwd: upstreamModule, env: goVariables })
  const goMod = readFileSync((JSON.parse(listed) as { GoMod: string }).GoMod, 'utf8')
  const libraryVersion = kubernetesVersion.replace(/^v1/, 'v0')
  const replacements = [...goMod.matchAll(/^\s*(\S+) => \.\/staging\//gm)].map(([, path]) => `-replace=${path}=${path}@${libraryVersion}`)
  go('mod', 'edit', `-require=${release}`, ...replacements)
  go('mod', 'tidy')
}
