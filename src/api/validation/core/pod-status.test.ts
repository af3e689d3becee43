import { testValidation } from '../testdata/table.js'

const spec = {
  containers: [{ name: 'c', image: 'i', resources: { requests: { 'example.com/gpu': '1' }, limits: { 'example.com/gpu': '1' } } }],
}
const reported = (status: object) => ({ spec, status: { containerStatuses: [{ name: 'c', image: 'i', imageID: '', ...status }] } })
const devices = (name: string, ...resources: object[]) => reported({ allocatedResourcesStatus: [{ name, resources }] })
const healthy = { resourceID: 'a', health: 'Healthy' }
const at = 'status.containerStatuses[0]'

testValidation(
  '/pods',
  [
    ['health of requested devices', devices('example.com/gpu', healthy)],
    ['health of devices that were not requested', devices('example.com/nic', healthy), `Invalid ${at}.allocatedResourcesStatus[0].name`],
    [
      'devices must be unique and have a known health',
      devices('example.com/gpu', healthy, { resourceID: 'a', health: 'Fine' }),
      `NotSupported ${at}.allocatedResourcesStatus[0].resources[1].health`,
      `Duplicate ${at}.allocatedResourcesStatus[0].resources[1].resourceID`,
    ],
    [
      'ephemeral containers cannot have devices',
      { spec, status: { ephemeralContainerStatuses: [{ name: 'e', allocatedResourcesStatus: [{ name: 'x', resources: [] }] }] } },
      'Forbidden status.ephemeralContainerStatuses[0].allocatedResourcesStatus',
    ],
    [
      'addresses of which each has a family',
      { spec, status: { podIPs: [{ ip: '10.0.0.1' }, { ip: 'x' }] } },
      'Invalid status.podIPs[1]',
      'InternalError status.podIPs',
      'Invalid status.podIPs',
    ],
    ['user and group IDs must be in range', reported({ user: { linux: { uid: -1, gid: 0 } } }), `Invalid ${at}.user.linux.uid`],
  ],
  { spec },
  'status',
)

const ended = (exitCode: number) => ({ containerStatuses: [{ name: 'c', state: { terminated: { exitCode } } }] })
const running = { containerStatuses: [{ name: 'c', state: { running: {} } }] }
const restarting = (more: object) => ({ restartPolicy: 'Never', containers: [{ name: 'c', image: 'i', ...more }] })
const rule = (action: string) => ({
  restartPolicy: 'Never',
  restartPolicyRules: [{ action, exitCodes: { operator: 'In', values: [42] } }],
})
const reanimated: readonly (readonly [what: string, spec: object, exitCode: number, ...errors: string[]])[] = [
  ['a container that never restarts', restarting({}), 1, 'Forbidden status.containerStatuses[0].state'],
  ['a container that a rule restarts', restarting(rule('Restart')), 42],
  ['a container whose exit code matches no rule', restarting(rule('Restart')), 1, 'Forbidden status.containerStatuses[0].state'],
  ['a pod that may restart all containers', restarting(rule('RestartAllContainers')), 1],
]
for (const [what, spec, exitCode, ...errors] of reanimated)
  testValidation('/pods', [[what, { spec, status: running }, ...errors]], { spec, status: ended(exitCode) }, 'status')

testValidation(
  '/pods',
  [
    ['no nomination once it is bound', { status: { nominatedNodeName: 'b' } }, 'Forbidden status.nominatedNodeName'],
    [
      'condition types must be valid names',
      { status: { conditions: [{ type: 'not good', status: 'True' }] } },
      'Invalid status.conditions[0].Type',
    ],
    ['observedGeneration must not be negative', { status: { observedGeneration: -1 } }, 'Invalid status.observedGeneration'],
  ].map(([what, object, ...errors]) => [
    what as string,
    { spec: { ...spec, nodeName: 'a' }, ...(object as object) },
    ...(errors as string[]),
  ]),
  { spec: { ...spec, nodeName: 'a' } },
  'status',
)
