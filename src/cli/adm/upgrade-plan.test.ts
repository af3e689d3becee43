import { expect, test } from 'vitest'
import { gitVersion, kubernetesVersion, releaseVersion } from '../../api/version.js'
import { assertOwnVersion } from './upgrade-plan.js'

test('the version argument may omit the build ID, but must not name another build', () => {
  for (const version of [kubernetesVersion, releaseVersion, gitVersion]) expect(() => assertOwnVersion(version)).not.toThrow()
  expect(() => assertOwnVersion(`${releaseVersion}.5555aaaa`)).toThrow(`the installed Quorate provides ${gitVersion}`)
})

test('the version of an earlier release is rejected', () => {
  expect(() => assertOwnVersion('v1.36.0')).toThrow('cannot upgrade to v1.36.0')
})
