/** Traces errors in a container's log to the field of its pod that causes them. Each rule needs both the error and the field. */
import { keyOf } from '../../../api/object.js'
import type { Container, Pod, Service } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { serviceKeyOf } from '../../../dependencies/graph.js'
import { mountAround, volumeOf } from '../../../dependencies/settings.js'
import { pathsIn } from '../../errors/error-paths.js'
import { type FactKind, factOf, type LogFact } from '../../logs/facts.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { containersOf, mentions } from '../network/container-ports.js'

/** A container that fails, with the Services of the cluster. */
export interface Failure {
  readonly pod: Pod
  readonly container: Container
  readonly services: readonly Service[]
  /** The hosts that the pod's settings name. */
  readonly hosts?: readonly string[] | undefined
}

/** A rule returns a conclusion whose `why` continues "container main of Deployment shop/web fails: ". */
type Rule = (failure: Failure, line: string, fact?: LogFact) => Conclusion | undefined

const linkName = ({ metadata }: Service): string => `${metadata.name?.toUpperCase().replaceAll('-', '_')}_PORT`

function serviceLink({ pod, container, services }: Failure, line: string): Conclusion | undefined {
  const [, address, port] = /tcp:\/\/([\d.]+):(\d+)/.exec(line) ?? []
  if (!address || pod.spec?.enableServiceLinks === false || !/invalid|pars|int|number|numeric|format/i.test(line)) return undefined
  const linked = services.filter(
    (each) =>
      each.metadata.namespace === pod.metadata.namespace &&
      each.spec?.clusterIP !== 'None' &&
      !container.env?.some(({ name }) => name === linkName(each)),
  )
  const service =
    linked.find(({ spec }) => spec?.clusterIP === address) ??
    linked.find((each) => line.includes(linkName(each))) ??
    linked.find(({ spec }) => spec?.ports?.[0]?.port === Number(port))
  if (!service) return undefined
  return {
    why: `Service ${service.metadata.name} makes the kubelet set ${linkName(service)} to a tcp:// URL, which the application cannot parse`,
    remedy: `Set enableServiceLinks: false in the pod template, or set ${linkName(service)} in env.`,
  }
}

function unexpandedVariable({ container: { env = [], command, args } }: Failure, line: string): Conclusion | undefined {
  const [reference, name] = /\$\((\w+)\)/.exec(line) ?? []
  if (!reference) return undefined
  const user = env.findIndex(({ value }) => value?.includes(reference))
  const defined = env.findIndex((each) => each.name === name)
  if (user >= 0 && defined > user)
    return {
      why: `${reference} in ${env[user]?.name} is not expanded, because ${name} comes later in env`,
      remedy: `Move ${name} before ${env[user]?.name} in env.`,
    }
  if (defined >= 0 || !JSON.stringify([env, command, args]).includes(reference)) return undefined
  return {
    why: `${reference} is not expanded, because ${name} is not defined`,
    mentions: [{ role: 'variable-reference', text: name }],
    remedy: `Define ${name} in env, or correct the reference.`,
  }
}

function missingToken({ pod: { spec }, container }: Failure, line: string): Conclusion | undefined {
  const folder = '/var/run/secrets/kubernetes.io/serviceaccount'
  if (!line.includes(folder) || container.volumeMounts?.some(({ mountPath }) => mountPath === folder)) return undefined
  const holder = spec?.automountServiceAccountToken === false ? 'the pod' : `ServiceAccount ${spec?.serviceAccountName}`
  return {
    why: `it needs an API token, but ${holder} has automountServiceAccountToken: false`,
    remedy: 'Set automountServiceAccountToken: true in the pod template.',
  }
}

/** Returns the absolute path in an error, with the innermost volume mount that contains it. */
function pathIn({ pod, container }: Failure, line: string) {
  const [path] = pathsIn(line)
  const mount = path ? mountAround(path, container.volumeMounts) : undefined
  return { path, mount, volume: mount && volumeOf(pod, mount) }
}

/** Explains a database that rejects its data directory as not empty, because the root of a new ext4 volume contains lost+found. */
function volumeRoot(failure: Failure, line: string): Conclusion | undefined {
  if (!/exists but is not empty|data directory has files in it|lost\+found/i.test(line)) return undefined
  const { path, mount, volume } = pathIn(failure, line)
  if (!mount || !volume?.persistentVolumeClaim || mount.subPath || path?.replace(/\/lost$/, '') !== mount.mountPath) return undefined
  return {
    why: `${mount.mountPath} is the root of volume ${mount.name}, which is not empty (a new file system contains lost+found)`,
    remedy: 'Set subPath in the volumeMount, or move the data directory to a subdirectory of the volume.',
  }
}

function flagAsProgram({ container: { command, args = [] } }: Failure, line: string): Conclusion | undefined {
  const [first = ''] = command ?? args
  if (!first.startsWith('-') || !line.includes(`exec: "${first}"`)) return undefined
  return {
    why: `the runtime runs the flag ${first} as the program, because ${command ? 'it comes first in command' : 'there is no command and the image has no entrypoint'}`,
    remedy: 'Put the program in command, and its flags in args.',
  }
}

function unsplitCommand({ container: { command, args = [] } }: Failure, line: string): Conclusion | undefined {
  const [first = ''] = command ?? args
  if (!/\S\s+\S/.test(first) || !line.includes(`exec: ${JSON.stringify(first)}`)) return undefined
  return {
    why: `the first item of ${command ? 'command' : 'args'} is a whole command line, which the runtime takes for the program's name`,
    remedy: 'Make the program and each argument a separate item, or run the line with ["sh", "-c", "..."].',
  }
}

/** Explains a program in a ConfigMap or Secret volume, whose files have mode 0644 by default. */
function notExecutable(failure: Failure, line: string): Conclusion | undefined {
  const program =
    /exec:? "?(\/[\w./-]+)"?: permission denied/i.exec(line)?.[1] ?? /sh: (?:.*: )?(\/[\w./-]+\.sh): Permission denied/.exec(line)?.[1]
  if (program === undefined) return undefined
  const { volume } = pathIn(failure, program)
  const source = volume?.configMap ?? volume?.secret
  const modes = [source?.defaultMode, ...(source?.items ?? []).map(({ mode }) => mode)]
  if (!source || modes.some((mode = 0) => mode & 0o111)) return undefined
  return {
    why: `it runs ${program}, but the defaultMode of volume ${volume?.name} does not make its files executable`,
    remedy: 'Set defaultMode: 0755 on the volume, or pass the script to a shell.',
  }
}

function readOnlyPath(failure: Failure, line: string): Conclusion | undefined {
  const { path = 'a file', mount, volume } = pathIn(failure, line)
  const remedy = 'Mount a writable volume, such as an emptyDir, where the application writes.'
  if (volume?.configMap || volume?.secret || volume?.projected)
    return { why: `it writes ${path} in volume ${volume.name}, and ConfigMap and Secret volumes are always read-only`, remedy }
  if (mount?.readOnly) return { why: `it writes ${path}, but volume ${mount.name} is mounted with readOnly: true`, remedy }
  if (mount || !failure.container.securityContext?.readOnlyRootFilesystem) return undefined
  return { why: `it writes ${path}, but its securityContext has readOnlyRootFilesystem: true`, remedy }
}

function volumePermissions(failure: Failure, line: string): Conclusion | undefined {
  const { path, volume } = pathIn(failure, line)
  const { securityContext } = failure.pod.spec ?? {}
  if (securityContext?.fsGroup !== undefined) return undefined
  const user = failure.container.securityContext?.runAsUser ?? securityContext?.runAsUser
  if (user === 0 || !(volume?.persistentVolumeClaim || volume?.secret?.defaultMode)) return undefined
  return {
    why: `${user ? `user ${user}` : 'its user'} cannot access ${path} in volume ${volume.name}, and the pod has no fsGroup`,
    remedy: "Set securityContext.fsGroup in the pod template to the application's group ID.",
  }
}

function hiddenFile(failure: Failure, line: string, fact?: LogFact): Conclusion | undefined {
  const { path, mount, volume } = pathIn(failure, line)
  const source = volume?.configMap ? `ConfigMap ${volume.configMap.name}` : volume?.secret && `Secret ${volume.secret.secretName}`
  if (!mount || !source) return undefined
  if (/is a directory/i.test(line) && path === mount.mountPath)
    return {
      why: `${path} is a directory, because ${mount.subPath ? `its subPath ${mount.subPath} is not a key of ${source}` : `${source} is mounted there without a subPath`}`,
      remedy: `Set the subPath of the volume mount to a key of ${source}.`,
    }
  if (fact?.kind !== 'missing-file' || mount.subPath) return undefined
  return {
    why: `${path} does not exist: ${source} is mounted at ${mount.mountPath} and hides the image's files`,
    remedy: "Correct the key's name or the mountPath. To keep the image's files in that directory, mount single keys with subPath.",
  }
}

/** Names the Secret of a rejected password without reading it. The command reveals a newline that `echo` added before base64. */
function rejectedPassword({ pod, container }: Failure, line: string): Conclusion | undefined {
  // Skip a token that an HTTP server rejects in the same words, and NOAUTH, which means that no password was sent.
  if (/unauth|NOAUTH|\b401\b/i.test(line)) return undefined
  const [variable, ...others] = (container.env ?? []).filter(({ name, valueFrom }) => /PASS|PWD/i.test(name) && valueFrom?.secretKeyRef)
  const { name, key } = variable?.valueFrom?.secretKeyRef ?? {}
  if (!key || others.length > 0) return undefined
  const path = `jsonpath={.data.${key.replaceAll('.', '\\.')}}`
  return {
    why: `its login is rejected, and its password ${variable?.name} comes from key ${key} of Secret ${name}`,
    remedy: 'Correct the password in the Secret. Check whether it ends in a newline, which this command prints as \\n.',
    commands: [sh`kubectl get secret ${name} -n ${pod.metadata.namespace} -o ${path} | base64 -d | tail -c 1 | od -c`],
  }
}

function portInUse({ pod, container }: Failure, _: string, fact?: LogFact): Conclusion | undefined {
  const usesPort = (other: Container): boolean =>
    other.image === container.image || (fact?.port !== undefined && mentions(other, fact.port))
  const rival = containersOf(pod).find((each) => each.name !== container.name && usesPort(each))
  const remedy = 'Configure the application to listen on another port.'
  if (rival?.ports?.some(({ containerPort }) => containerPort === fact?.port))
    return { why: `container ${rival.name} listens on the same port, and the containers of a pod share their ports`, remedy }
  const shared = rival?.image === container.image ? 'runs the same image' : 'has the same port in its settings'
  if (rival) return { why: `its port is already in use, and container ${rival.name} of the same pod ${shared}`, remedy }
  if (!pod.spec?.hostNetwork) return undefined
  return { why: `the pod has hostNetwork: true, and its port is in use on node ${pod.spec.nodeName}`, remedy }
}

function privilegedPort({ pod, container }: Failure, line: string): Conclusion | undefined {
  const port = /(?:bind|listen).*?:(\d{1,4})\b/i.exec(line)?.[1]
  const { runAsUser, runAsNonRoot, capabilities } = { ...pod.spec?.securityContext, ...container.securityContext }
  if (!(Number(port) < 1024) || !(runAsUser || runAsNonRoot || capabilities?.drop?.length)) return undefined
  return {
    why: `its securityContext does not let it listen on port ${port}, which is below 1024`,
    remedy: 'Use a port above 1023, or set the sysctl net.ipv4.ip_unprivileged_port_start to 0 in the securityContext of the pod.',
  }
}

/** Explains why the pod cannot resolve the name of a Service. An error without a name can be about any host in its settings. */
function otherResolver({ pod, services, hosts = [] }: Failure, line: string, fact?: LogFact): Conclusion | undefined {
  const { hostNetwork, dnsPolicy = 'ClusterFirst', dnsConfig: { nameservers = [] } = {} } = pod.spec ?? {}
  const names = [...line.split(/[^\w.-]+/), ...(fact?.host ? [] : hosts)]
  const keys = names.map((name) => serviceKeyOf(pod, name))
  const exists = services.some((service) => keys.includes(keyOf(service)))
  const remedy = `Set dnsPolicy: ${hostNetwork ? 'ClusterFirstWithHostNet' : 'ClusterFirst'} in the pod template.`
  if (dnsPolicy === 'None' && exists && !services.some(({ spec }) => nameservers.includes(spec?.clusterIP ?? '')))
    return { why: `it cannot resolve a Service, and dnsPolicy None sends its lookups to ${nameservers.join(', ')}`, remedy }
  const isOnHost = hostNetwork && dnsPolicy === 'ClusterFirst'
  if (!(isOnHost || dnsPolicy === 'Default') || !(exists || line.includes('.svc'))) return undefined
  const policy = isOnHost ? 'hostNetwork and dnsPolicy ClusterFirst' : 'dnsPolicy Default'
  return { why: `with ${policy}, it uses the node's DNS servers, which do not know Services`, remedy }
}

/** These rules recognize their errors by the pod's own words and paths. */
const lineRules: readonly Rule[] = [flagAsProgram, unsplitCommand, volumeRoot, serviceLink, unexpandedVariable, missingToken, hiddenFile]
const factRules: Partial<Record<FactKind, readonly Rule[]>> = {
  'permission-denied': [notExecutable, volumePermissions, privilegedPort],
  'read-only-files': [readOnlyPath],
  'login-rejected': [rejectedPassword],
  'address-in-use': [portInUse],
  'unknown-host': [otherResolver],
  'dns-unreachable': [otherResolver],
}

/** Returns a conclusion if a field of the pod causes the error in the line. */
export function fieldBehind(failure: Failure, line: string): Conclusion | undefined {
  const fact = factOf(line)
  return [...lineRules, ...((fact && factRules[fact.kind]) ?? [])].map((rule) => rule(failure, line, fact)).find(Boolean)
}
