import { describe, expect, it } from 'vitest'
import { validationErrors } from '../testdata/validate.js'

type Row = readonly [what: string, spec: object, ...errors: string[]]
const container = (more: object) => ({ containers: [{ name: 'c', image: 'i', ...more }] })
const from = (valueFrom: object) => container({ env: [{ name: 'A', valueFrom }] })
const env = 'spec.containers[0].env[0].valueFrom'

const containers: readonly Row[] = [
  ['a field with a subscript', from({ fieldRef: { fieldPath: "metadata.labels['a/b']" } })],
  ['a field that containers do not see', from({ fieldRef: { fieldPath: 'spec.volumes' } }), `Invalid ${env}.fieldRef.fieldPath`],
  [
    'a fileKeyRef without a volume',
    from({ fileKeyRef: { volumeName: 'v', path: 'f', key: 'K' } }),
    `NotFound ${env}.fileKeyRef.volumeName`,
  ],
  [
    'a restart rule without exit codes',
    container({ restartPolicy: 'Never', restartPolicyRules: [{ action: 'Restart' }] }),
    'Required spec.containers[0].restartPolicyRules[0].exitCodes',
  ],
]

const specs: readonly Row[] = [
  [
    'devices in a user namespace',
    {
      hostUsers: false,
      ...container({ volumeDevices: [{ name: 'v', devicePath: '/d' }] }),
      volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'c' } }],
    },
    'Forbidden spec.containers[0].volumeDevices',
  ],
  ['an IPv4-mapped IPv6 address', { hostAliases: [{ ip: '::ffff:1.2.3.4', hostnames: ['a'] }] }, 'Invalid spec.hostAliases[0].ip'],
  [
    'an address with leading zeros',
    { dnsPolicy: 'None', dnsConfig: { nameservers: ['010.0.0.1'] } },
    'Invalid spec.dnsConfig.nameservers[0]',
  ],
]

const zone = { maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable: 'DoNotSchedule' }
const more: readonly Row[] = [
  [
    'a key of its own and of its spread constraint',
    {
      topologySpreadConstraints: [
        {
          ...zone,
          matchLabelKeys: ['a'],
          labelSelector: { matchLabels: { a: 'b' }, matchExpressions: [{ key: 'a', operator: 'Exists' }] },
        },
      ],
    },
    'Invalid spec.topologySpreadConstraints[0][0]',
  ],
  ['pod-level resources on Windows', { os: { name: 'windows' }, resources: { limits: { cpu: '1' } } }, 'Forbidden spec.resources'],
  [
    'fewer huge pages than their containers have',
    {
      ...container({ resources: { limits: { 'hugepages-2Mi': '4Mi', cpu: '1' } } }),
      resources: { limits: { 'hugepages-2Mi': '2Mi', cpu: '1' }, requests: { 'hugepages-2Mi': '2Mi', cpu: '1' } },
    },
    'Invalid spec.resources.requests[hugepages-2Mi]',
    'Invalid spec.resources.limits[hugepages-2Mi]',
    'Invalid spec.resources.containers[0][hugepages-2Mi].limits',
  ],
]

describe('pods are rejected for', () => {
  for (const [what, spec, ...errors] of [...containers, ...specs, ...more])
    it(what, () => {
      expect(validationErrors('/pods', { metadata: { name: 'p' }, spec: { ...container({}), ...spec } })).toEqual(errors)
    })
})
