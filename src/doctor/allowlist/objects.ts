/** Chooses the treatment of each string in an API response. A string in a field that this file does not list is replaced whole. */
import { isRecord } from '../../base/record.js'
import { ownsConversionWebhook } from '../resources/notable-definitions.js'
import { type Fields, itemsOf } from '../objects/fields.js'
import type { Reply } from '../reads/reply.js'
import { isCustomList, isReferencePart, reducedList } from './custom-resources.js'
import { treatTimedLog } from './timed-log.js'
import type { Treatment } from './treatment.js'

const fieldSet = (fields: string): ReadonlySet<string> => new Set(fields.split(/\s+/))

/** The fields that hold a name, a reference, an address, a time, a quantity or one of a fixed set of values. */
const nameFields = fieldSet(`accessModes acquireTime action add address addressType addresses apiGroup apiGroups apiVersion apiVersions
  appProtocol architecture attacher averageValue cidr claimName className clusterName clusterDNS clusterDomain clusterIP clusterIPs completedIndexes completionMode
  completionTime completionTimestamp component concurrencyPolicy conditionType container containerID containerName containerRuntimeVersion controller
  controllerName creationTimestamp currentRevision deletionTimestamp devicePath dnsPolicy driver drop effect eventTime except externalIPs
  externalName externalTrafficPolicy failedIndexes failurePolicy fieldPath finalizers finishedAt firstTimestamp freshness from fsType gatewayClassName
  generateName gitVersion group groupVersion holderIdentity host hostIP hostname hostnames hosts imagePullPolicy ingressClassName
  internalTrafficPolicy ip ipFamilies ipFamilyPolicy kernelVersion key kind kubeletVersion lastHeartbeatTime lastObservedTime lastProbeTime
  lastScaleTime lastScheduleTime lastSuccessfulTime lastTimestamp lastTransitionTime lastUpdateTime loadBalancerClass loadBalancerIP
  loadBalancerSourceRanges major managedBy manager matchLabelKeys matchPolicy maxSurge maxUnavailable medium minAvailable minor
  mismatchLabelKeys mode mountPath mountPropagation name nameservers namespace namespaces nodeAffinityPolicy nodeName nodeTaintsPolicy
  nominatedNodeName operatingSystem operation operations operator osImage pathType persistentVolumeName persistentVolumeReclaimPolicy phase
  plural podCIDR podCIDRs podIP podManagementPolicy policyTypes port preemptionPolicy prefix priorityClassName protocol provisioner qosClass
  reason reclaimPolicy renewTime reportingComponent resource resourceClaimName resourceClaimTemplateName resourceName resourceNames
  resources restartPolicy runtimeClassName schedule schedulerName scheme scope searches secretName sectionName
  serviceAccount serviceAccountName serviceName sessionAffinity sideEffects signerName singular sizeLimit startTime startedAt status
  storageClassName storedVersions strategy subPath subdomain subresource targetPort time timeAdded timeZone topologyKey type uid
  unhealthyPodEvictionPolicy updateRevision username values verbs version versions volumeBindingMode volumeMode volumeName volumesInUse
  whenUnsatisfiable`)
/** The name fields in which a controller writes a word of its own choice. */
const wordFields = fieldSet('action conditionType phase reason status type')
/** Matches words such as "NotReady", "Init:Error", "IPv4" and "example.com/load-balancer", but no long number and no mixture with digits. */
const enumValue = /^(?:[a-z\d.-]+\/)?(?!.*\d{4})(?:[A-Za-z]+(?:\d{1,3}(?:[A-Z][A-Za-z]*)?)?(?:[-_.:,/]{1,2}\d{0,3}|$)){0,24}$/
/** The name fields whose usual values have spaces or assignments. */
const phraseFields = fieldSet(
  'component fieldPath holderIdentity kernelVersion manager mountPath name osImage reportingComponent schedule subPath username',
)
const textFields = fieldSet('message note path url nonResourceURLs')
const startFailures = fieldSet('StartError RunContainerError CreateContainerError ContainerCannotRun')
const portFields = fieldSet('port targetPort containerPort hostPort nodePort')
const quantityMaps = fieldSet(
  'allocatable allocatedResources capacity default defaultRequest hard limits max maxLimitRequestRatio min overhead requests',
)
/** The user chooses the keys of these maps, so a key such as "name" says nothing about its value. */
const freeFormMaps = fieldSet('attachmentMetadata binaryData extra options parameters staticPodURLHeader userAnnotations volumeAttributes')
/** The parents in which "path" is a file, and "value" is the value of a label. */
const nameParents: Readonly<Record<string, ReadonlySet<string>>> = {
  path: fieldSet('hostPath items local'),
  value: fieldSet('taints tolerations'),
}

const annotationsRead =
  /^(?:kubernetes\.io\/(?:ingress\.class|limit-ranger)|\w+class\.kubernetes\.io\/is-default-class|volume\.(?:beta\.)?kubernetes\.io\/(?:storage-class|selected-node)|kwok\.x-k8s\.io\/node|deployment\.kubernetes\.io\/revision|meta\.helm\.sh\/release-name|argocd\.argoproj\.io\/tracking-id)$/
const imageReference = /^[\w.-]+(?::\d+)?(?:\/[\w.-]+)*(?::[\w.+-]+)?(?:@sha\d+:[\da-f]+)?$/
const components = /^(?:kube-(?:apiserver|controller-manager|scheduler|proxy)|etcd|coredns)$/
/** The ConfigMaps of kubeadm, CoreDNS and kube-proxy, and the keys that copies of them have. */
const componentFiles =
  /^kube-(?:system|public)\/(?:(?:coredns|kube-proxy|kubeadm-config|kubelet-config)[\w.-]*\/|.*\/(?:Corefile|kubeconfig(?:\.conf)?|config\.conf)$)/

/** `request` is the key of the request, as its parts. */
export function treatReply([, path = '', form]: readonly string[], reply: Reply, treatment: Treatment): Reply {
  const { status, location, json, text } = reply
  if (status === 200 && /\/log\?.*\btimestamps=true/.test(path)) return { status, text: treatTimedLog(text ?? '', treatment) }
  if (!isRecord(json)) return { status, text: treatment.text(text ?? ''), ...(location ? { location: treatment.text(location) } : {}) }
  // An error repeats the name in the request, which the doctor may have taken from a variable. It vouches for nothing.
  if (status !== 200) return { status, json: treatAll(json, (value) => treatment.text(value)) }
  // Extract the metadata here, because a server may ignore the request for it and return whole objects.
  const isMetadata = form === 'metadata' || /^\/api\/v1\/(?:namespaces\/[^/]+\/)?secrets\b/.test(path)
  if (isMetadata) return { status, json: treatObject(metadataOf(json), treatment) }
  return { status, json: treatList(json, isCustomList(path), treatment) }
}

/** Treats a list of custom resources, or any response of a built-in API. */
export function treatList(list: Fields, isCustom: boolean, treatment: Treatment): unknown {
  return isCustom ? treatCustomList(reducedList(list), treatment) : treatObject(list, treatment)
}

function treatCustomList({ metadata, items }: Fields, treatment: Treatment): unknown {
  const treated = itemsOf(items).map((item) =>
    mapEntries(item, (key, part) => [key, key === 'spec' ? treatCustomSpec(part, treatment, key) : treatObject(part, treatment, key)]),
  )
  return { metadata: treatObject(metadata, treatment), items: treated }
}

/** The author of a CRD chooses the names of its fields, so the rules for built-in kinds do not apply. Only references and selectors stay. */
function treatCustomSpec(value: unknown, treatment: Treatment, field: string): unknown {
  if (Array.isArray(value)) return value.map((item) => treatCustomSpec(item, treatment, field))
  if (typeof value === 'string') return isReferencePart(field, value) ? treatment.name(value) : treatment.hidden(value)
  if (!isRecord(value)) return value
  if (isSelector(value, field)) return treatObject(value, treatment, field)
  return mapEntries(value, (key, item) => [key, treatCustomSpec(item, treatment, key)])
}

const isSelector = (map: Fields, field: string): boolean =>
  /^(?:matchLabels|nodeSelector|selector)$/.test(field) && Object.values(map).every((item) => typeof item === 'string')

function metadataOf({ metadata, items }: Record<string, unknown>): unknown {
  const { annotations: _, ...rest } = isRecord(metadata) ? metadata : {}
  return { metadata: rest, ...(Array.isArray(items) ? { items: items.filter(isRecord).map(metadataOf) } : {}) }
}

/** Changes every string in a JSON value. `field` is the key under which the string is. */
export function treatAll(value: unknown, change: (value: string, field: string) => string, field = ''): unknown {
  if (typeof value === 'string') return change(value, field)
  if (Array.isArray(value)) return value.map((item) => treatAll(item, change, field))
  return isRecord(value) ? mapEntries(value, (key, item) => [key, treatAll(item, change, key)]) : value
}

const mapEntries = (object: Record<string, unknown>, change: (key: string, item: unknown) => [string, unknown]): Record<string, unknown> =>
  Object.fromEntries(Object.entries(object).map(([key, item]) => change(key, item)))

/** Treats an API object or a part of it. `field` is its key in the parent, and `parent` is the key of that. */
export function treatObject(value: unknown, treatment: Treatment, field = '', parent = ''): unknown {
  if (typeof value === 'string') return treatString(value, treatment, field, parent)
  if (typeof value === 'number' && portFields.has(field)) treatment.port(value)
  if (Array.isArray(value)) return value.map((item) => treatObject(item, treatment, field, parent))
  if (!isRecord(value)) return value
  // Drop the schema of a CRD, which has defaults and examples.
  if (field === 'openAPIV3Schema') return {}
  if (field === 'fieldsV1') return ownedKeys(value, treatment)
  const entry = mapTreatment(value, treatment, field)
  if (entry) return mapEntries(value, (key, item) => [treatment.name(key), treatAll(item, (text) => entry(key, text))])
  return mapEntries(value, (key, item) => [key, treatInContext(value, key, treatment, field) ?? treatObject(item, treatment, key, field)])
}

function treatString(value: string, treatment: Treatment, field: string, parent: string): string {
  // A large cluster has so many of these numbers that they must not vouch for a number in a log.
  if (field === 'resourceVersion') return value
  if (field === 'key' && parent === 'matchExpressions') return treatment.selectorKey(value)
  if (field === 'topologyKey' || field === 'matchLabelKeys') return treatment.selectorKey(value)
  if (nameFields.has(field) && !hasUsualForm(value, field, parent)) return treatment.text(value)
  if (nameFields.has(field) || nameParents[field]?.has(parent)) return treatment.name(value)
  if (field === 'image') return imageReference.test(value) ? treatment.name(value) : treatment.text(value)
  if (field === 'caBundle') return value.startsWith('LS0tLS1CRUdJTi') ? treatment.configuration(value) : treatment.hidden(value)
  if (!textFields.has(field)) return treatment.hidden(value)
  const [path = '', query] = field === 'path' ? value.split(/\?(.*)/s) : [value]
  return treatment.text(path) + (query === undefined ? '' : `?${treatment.hidden(query)}`)
}

/** Returns whether a value looks like those of its field. The API does not validate many fields, and none of a custom resource. */
function hasUsualForm(value: string, field: string, parent: string): boolean {
  if (field === 'status' && /conditions$/i.test(parent)) return /^(?:true|false|unknown)$/i.test(value)
  if (wordFields.has(field)) return enumValue.test(value)
  if (/Time(?:stamp)?$|edAt$/.test(field)) return /^[\d:.TZ+-]*$/.test(value)
  if (field === 'host') return !/[\s@/=]/.test(value)
  return phraseFields.has(field) || !/\s|:\/\/.*@|\w=\w/.test(value)
}

/** Returns the treatment of the entries if the object is a map. */
function mapTreatment(
  map: Record<string, unknown>,
  treatment: Treatment,
  field: string,
): ((key: string, value: string) => string) | undefined {
  if (field === 'labels') return (key, value) => treatment.label(key, value)
  if (field === 'annotations') return (key, value) => (annotationsRead.test(key) ? treatment.name(value) : treatment.annotation(key, value))
  if (quantityMaps.has(field)) return (_, value) => treatment.name(value)
  if (freeFormMaps.has(field) && !('kind' in map && 'apiGroup' in map)) return (_, value) => treatment.hidden(value)
  if (!isSelector(map, field)) return undefined
  return (key, value) => {
    treatment.selectorKey(key)
    return treatment.name(value)
  }
}

/** Returns whether the program never started (exit code 128). Any other message of a container can be the end of its log. */
const isStartFailure = ({ reason, exitCode }: Fields): boolean => exitCode === 128 || startFailures.has(String(reason))

/** Treats the fields whose meaning depends on their neighbors. Returns undefined for any other field. */
function treatInContext(object: Record<string, unknown>, key: string, treatment: Treatment, field: string): unknown {
  const { name, image, metadata, [key]: item } = object
  if (key === 'message' && typeof item === 'string' && isStartFailure(object)) return treatment.startError(item)
  if (field === 'env' && key === 'value') return treatAll(item, (value) => treatment.variable(String(name), value))
  if (key === 'valueFrom' && isRecord(item) && isRecord(item.configMapKeyRef))
    treatment.alias(String(name), String(item.configMapKeyRef.key))
  if (key === 'data' && isRecord(item)) {
    const owner = isRecord(metadata) ? `${metadata.namespace}/${metadata.name}` : ''
    const treat = (file: string, value: string) =>
      componentFiles.test(`${owner}/${file}`) ? treatment.configuration(value) : treatment.variable(file, value)
    return mapEntries(item, (file, value) => [treatment.name(file), treatAll(value, (text) => treat(file, text))])
  }
  if ((key !== 'command' && key !== 'args') || !Array.isArray(item)) return undefined
  const words = item.map(String)
  const isComponent = components.test(String(name)) || String(image).startsWith('quorate/')
  if (isComponent) return words.map((word) => treatment.configuration(word))
  const program = key === 'command' ? words[0]?.match(/^[a-z./][a-z\d_./-]*$/)?.[0] : undefined
  return treatment.command(words, { isInit: field === 'initContainers', program })
}

/** Returns the part of a Secret's managed fields that names its keys, or of a CRD's that shows a webhook. The rest can repeat values. */
function ownedKeys(fields: Record<string, unknown>, treatment: Treatment): unknown {
  if (ownsConversionWebhook(fields)) return { 'f:spec': { 'f:conversion': { 'f:webhook': {} } } }
  const owned = Object.entries(fields).filter(([key]) => key === 'f:data' || key === 'f:stringData')
  return Object.fromEntries(owned.map(([key, keys]) => [key, isRecord(keys) ? mapEntries(keys, (each) => [treatment.name(each), {}]) : {}]))
}
