/** Fields and their order as kubeadm v1.36 prints them. */
import { expect, it } from 'vitest'
import { parseVersion, type Version } from '../upgrade/versions.js'
import { expirationOutput, imagesOutput, tokenOutput, upgradePlanOutput } from './objects.js'

const apiVersion = 'output.kubeadm.k8s.io/v1alpha3'

it('shows an existing certificate and a missing one', () => {
  const nowMs = Date.UTC(2026, 0, 1)
  const leaf = { name: 'apiserver', expiresAtMs: nowMs + 90_500, authority: 'ca', externallyManaged: false }
  const lost = { name: 'front-proxy-ca', expiresAtMs: undefined, externallyManaged: true }
  expect(JSON.stringify(expirationOutput({ leaves: [leaf], authorities: [lost] }, nowMs))).toBe(
    JSON.stringify({
      kind: 'CertificateExpirationInfo',
      apiVersion,
      certificates: [
        {
          name: 'apiserver',
          expirationDate: '2026-01-01T00:01:30Z',
          residualTime: 90,
          externallyManaged: false,
          caName: 'ca',
          missing: false,
        },
      ],
      certificateAuthorities: [{ name: 'front-proxy-ca', expirationDate: null, residualTime: 0, externallyManaged: false, missing: true }],
    }),
  )
})

it('omits the unset fields of a token', () => {
  const token = { token: 'abcdef.0123456789abcdef', expires: undefined, usages: ['signing'], groups: [], description: '' }
  expect(tokenOutput(token)).toEqual({ kind: 'BootstrapToken', apiVersion, token: token.token, usages: ['signing'] })
  expect(imagesOutput(['a'])).toEqual({ kind: 'Images', apiVersion, images: ['a'] })
})

it('lists the upgrades for each node, and omits an empty list', () => {
  const [old, target] = ['v1.36.0+quorate.0.1.0', 'v1.36.0+quorate.0.2.0'].map((text) => parseVersion(text) as Version) as [
    Version,
    Version,
  ]
  const worker = { name: 'w', role: 'worker', ready: true, version: old, needsUpgrade: true } as const
  const plan = { target, cluster: old, errors: [], nodes: [worker, { ...worker, name: 'cp', version: target, needsUpgrade: false }] }
  expect(upgradePlanOutput(plan)).toMatchObject({
    kind: 'UpgradePlan',
    apiVersion,
    availableUpgrades: [{ components: [{ name: 'kubelet', currentVersion: old.text, newVersion: target.text, nodeName: 'w' }] }],
  })
  expect(upgradePlanOutput({ ...plan, nodes: [] })).not.toHaveProperty('availableUpgrades')
})
