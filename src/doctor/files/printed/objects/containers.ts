/** Reads the containers in the description of a pod or a pod template. */
import type {
  Container,
  ContainerPort,
  ContainerState,
  ContainerStatus,
  EnvFromSource,
  EnvVar,
  Probe,
} from '../../../../api/types/core-v1.js'
import { timestampOf } from '../text/ages.js'
import { type Field, Fields, numberIn, portIn } from './fields.js'
import { placeholders } from './printed-object.js'

export interface DescribedContainer {
  readonly container: Container
  /** It is undefined until the kubelet has reported a state. */
  readonly status: ContainerStatus | undefined
  /** Unlike the field of the status, it is true only if the text says so. */
  readonly isReady: boolean
  /** It is true if the description has the container from its image to the fields after its resources and probes. */
  readonly isWhole: boolean
}

export const containerField: RegExp =
  /^(?:Container ID|Image(?: ID)?|(?:Host )?Ports?|SeccompProfile|Command|Args|(?:Last )?State|Ready|Restart Count|Limits|Requests|Liveness|Readiness|Startup|Environment(?: Variables(?: from)?)?|(?:Volume )?Mounts|Devices)$/

export function containersIn(lines: readonly string[]): readonly DescribedContainer[] {
  const named = new Fields(lines, (name, next) => /^[a-z\d-]+$/.test(name) && /^(?:Container ID|Image|State):/.test(next))
  const cut = Fields.of(named.head, containerField).all.length > 0 ? [{ name: placeholders.container, lines: named.head }] : []
  return [...cut, ...named.all].map(({ name, lines: own }) => containerOf(name, Fields.of(own, containerField)))
}

function containerOf(name: string, fields: Fields): DescribedContainer {
  const listed = (field: string): string[] | undefined => (fields.has(field) ? [...fields.items(field)] : undefined)
  const image = fields.value('Image') ?? placeholders.image
  const container: Container = {
    name,
    image,
    command: listed('Command'),
    args: listed('Args'),
    ports: portsOf(fields),
    resources: { limits: quantities(fields, 'Limits'), requests: quantities(fields, 'Requests') },
    livenessProbe: probeOf(fields.value('Liveness')),
    readinessProbe: probeOf(fields.value('Readiness')),
    startupProbe: probeOf(fields.value('Startup')),
    envFrom: fields.items('Environment Variables from').flatMap(envSourceOf),
    env: Fields.of(fields.items('Environment'), /^\S+$/).all.map(variableOf),
    volumeMounts: fields.items('Mounts').flatMap((line) => {
      const [, mountPath, volume, flags = ''] = /^(\S+) from (\S+) \((.*)\)$/.exec(line) ?? []
      const subPath = /path="(.*)"/.exec(flags)?.[1]
      return mountPath && volume ? [{ mountPath, name: volume, readOnly: flags.startsWith('ro'), subPath }] : []
    }),
  }
  const [state, lastState] = [stateOf(fields.get('State')), stateOf(fields.get('Last State'))]
  // If the text ends before these fields, they get the values that report the least.
  const ready = fields.has('Ready') ? fields.value('Ready') === 'True' : state?.running !== undefined
  const restartCount = numberIn(fields.value('Restart Count')) ?? Number(lastState !== undefined)
  const status = (state ?? lastState) && { name, image, imageID: '', state, lastState, ready, restartCount }
  return {
    container,
    status,
    isReady: fields.value('Ready') === 'True',
    isWhole: fields.has('Image') && (fields.has('Environment') || fields.has('Mounts')),
  }
}

/** Returns the valid quantities of a field such as Limits. */
export function quantities(fields: Fields, name: string): Record<string, string> | undefined {
  const entries = fields.map(name)
  return entries && Object.fromEntries(Object.entries(entries).filter(([, value]) => /^\d+(?:\.\d+)?(?:[mkMGTPE]|[KMGTPE]i)?$/.test(value)))
}

function portsOf(fields: Fields): ContainerPort[] {
  const listed = (name: string): string[] => (fields.value(name) ?? fields.value(`${name}s`) ?? '').split(', ')
  const hostPorts = listed('Host Port')
  return listed('Port').flatMap((text, at) => {
    const [, port, protocol, name] = /^(\d+)\/(\w+)(?: \((\S+)\))?/.exec(text) ?? []
    return port
      ? [
          {
            containerPort: Number(port),
            protocol: protocol as ContainerPort['protocol'],
            name,
            hostPort: numberIn(hostPorts[at]) || undefined,
          },
        ]
      : []
  })
}

function stateOf(field: Field | undefined): ContainerState | undefined {
  const details = Fields.of(field?.lines ?? [], /^(?:Reason|Message|Exit Code|Signal|Started|Finished)$/)
  const said = { reason: details.value('Reason'), message: details.text('Message') }
  const [startedAt, finishedAt] = [timestampOf(details.value('Started')), timestampOf(details.value('Finished'))]
  const exitCode = numberIn(details.value('Exit Code'), /^(-?\d+)/)
  if (field?.value === 'Waiting') return { waiting: said }
  if (field?.value === 'Running') return { running: { startedAt } }
  return field?.value === 'Terminated' && exitCode !== undefined ? { terminated: { ...said, exitCode, startedAt, finishedAt } } : undefined
}

function probeOf(text: string | undefined): Probe | undefined {
  const [, type, target = ''] = /^(\S+) (.*) delay=/.exec(text ?? '') ?? []
  const setting = (name: string): number | undefined => numberIn(text, new RegExp(String.raw`\b${name}=(\d+)`))
  const timing = {
    initialDelaySeconds: setting('delay'),
    timeoutSeconds: setting('timeout'),
    periodSeconds: setting('period'),
    failureThreshold: setting('failure'),
  }
  const [, scheme, port = '', rest = ''] = /^(?:(\w+):\/\/)?[^:]*:([\w-]+)(.*)/.exec(target) ?? []
  if (type === 'exec') return { ...timing, exec: { command: target.slice(1, -1).split(' ') } }
  if (type === 'http-get') return { ...timing, httpGet: { scheme: scheme === 'https' ? 'HTTPS' : 'HTTP', port: portIn(port), path: rest } }
  if (type === 'tcp-socket') return { ...timing, tcpSocket: { port: portIn(port) } }
  return type === 'grpc' ? { ...timing, grpc: { port: Number(port), service: rest.trim() } } : undefined
}

function envSourceOf(line: string): EnvFromSource[] {
  const [, name, kind, prefix, optional] = /^(\S+) +(ConfigMap|Secret)(?: with prefix '(\S*)')? +Optional: (\w+)/.exec(line) ?? []
  const reference = { name, optional: optional === 'true' }
  if (!name) return []
  return [kind === 'Secret' ? { prefix, secretRef: reference } : { prefix, configMapRef: reference }]
}

function variableOf({ name, value, lines }: Field): EnvVar {
  const [, key, kind, owner] = /^<set to the key '(\S+)' (in secret|of config map) '(\S+)'>/.exec(value) ?? []
  if (key) {
    const reference = { key, name: owner, optional: value.endsWith('Optional: true') }
    return { name, valueFrom: kind === 'in secret' ? { secretKeyRef: reference } : { configMapKeyRef: reference } }
  }
  const fieldPath = /\(v1:(\S{1,200})\)$/.exec(value)?.[1]
  return fieldPath ? { name, valueFrom: { fieldRef: { fieldPath } } } : { name, value: [value, ...lines].join('\n') }
}
