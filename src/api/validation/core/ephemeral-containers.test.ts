import { testValidation } from '../testdata/table.js'

const containers = [{ name: 'c', image: 'i' }]
const debugged = (more: object) => ({ spec: { containers, ephemeralContainers: [{ name: 'e', image: 'i', ...more }] } })
const hostProcess = { securityContext: { windowsOptions: { hostProcess: true } } }

testValidation(
  '/pods',
  [
    ['a valid debug container', debugged({})],
    ['a restart policy, though it is empty', debugged({ restartPolicy: '' }), 'Forbidden spec.ephemeralContainers[0].restartPolicy'],
    ['a list of ports, though it is empty', debugged({ ports: [] }), 'Forbidden spec.ephemeralContainers[0].ports'],
    ['a HostProcess container among regular containers', debugged(hostProcess), 'Invalid spec', 'Invalid spec.hostNetwork'],
  ],
  { spec: { containers } },
  'ephemeralcontainers',
)
