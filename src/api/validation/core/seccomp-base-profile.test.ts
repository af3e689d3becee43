import { expect, it } from 'vitest'
import { validationErrors } from '../testdata/validate.js'

const error = 'Invalid spec.securityContext.seccompProfile.oci.baseProfile.localhostProfile'

it.each([
  [{ type: 'RuntimeDefault' }, false],
  [{ type: 'Localhost', localhostProfile: 'a.json' }, false],
  [{ type: 'RuntimeDefault', localhostProfile: 'a.json' }, true],
  [{ type: 'Localhost' }, true],
])('the base profile %j has an error in localhostProfile: %s', (baseProfile, hasError) => {
  const securityContext = { seccompProfile: { type: 'OCI', oci: { baseProfile } } }
  const pod = { metadata: { name: 'a' }, spec: { securityContext, containers: [{ name: 'c', image: 'i' }] } }
  expect(validationErrors('/pods', pod).includes(error)).toBe(hasError)
})
