import { expect, it } from 'vitest'
import type { PodCertificateRequest } from '../../types/certificates-v1.js'
import { FieldErrors } from '../field-errors.js'
import { testValidation } from '../testdata/table.js'
import { podCertificateRequestRules } from './pod-certificate-request.js'

const key = 'certificates.k8s.io/certificatesigningrequests'
const request = (spec: object = {}, status: object = {}) => ({
  spec: { request: 'eA==', signerName: 'example.com/sign', usages: ['client auth'], ...spec },
  status,
})
const condition = (type: string, status = 'True') => ({ type, status })
const signer = (signerName: string) => request({ signerName })

testValidation(key, [
  ['usages are named', request({ usages: [] }), 'Required spec.usages'],
  ['usages have no default', request({ usages: undefined }), 'Required spec.usages'],
  [
    'usages are known and named once',
    request({ usages: ['any', 'dancing', 'any'] }),
    'NotSupported spec.usages[1]',
    'Duplicate spec.usages[2]',
  ],
  ['the signer is a domain and a name', signer('example.com/a.b-c')],
  ['the signer is needed', signer(''), 'Required spec.signerName'],
  ['a signer name needs a domain', signer('sign'), 'Invalid spec.signerName'],
  ['a signer has one slash', signer('example.com/a/b'), 'Invalid spec.signerName'],
  ['both sides of a signer are lower case', signer('Example.com/A_b'), 'Invalid spec.signerName', 'Invalid spec.signerName'],
  ['the domain has a dot', signer('example/a'), 'Invalid spec.signerName'],
  ['the minimum expiration is ten minutes', request({ expirationSeconds: 599 }), 'Invalid spec.expirationSeconds'],
])

const approved = request({}, { conditions: [condition('Approved')], certificate: 'eA==' })
testValidation(
  key,
  [
    [
      'a status update cannot add a decision',
      request({}, { ...approved.status, conditions: [condition('Approved'), condition('Denied')] }),
      'Invalid status.conditions',
      'Forbidden status.conditions',
    ],
    ['a status update cannot remove a decision', request({}, { ...approved.status, conditions: [] }), 'Forbidden status.conditions'],
    ['the certificate is immutable', request({}, { ...approved.status, certificate: 'eQ==' }), 'Forbidden status.certificate'],
    ['other conditions may change', request({}, { ...approved.status, conditions: [condition('Approved'), condition('Seen', 'Unknown')] })],
  ],
  approved,
  'status',
)

it.each([
  ['name', true],
  ['generateName', false],
])("after an error in %s, skips a PodCertificateRequest's status: %s", (field, isSkipped) => {
  const errors = new FieldErrors()
  errors.required(`metadata.${field}`)
  const invalid = { metadata: {}, status: { conditions: [{}] } } as PodCertificateRequest
  podCertificateRequestRules.status?.(errors, invalid, invalid)
  expect(errors.count === 1).toBe(isSkipped)
})
