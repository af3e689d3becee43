/** The messages of the CRI v1 API (k8s.io/cri-api). Fields that this kubelet neither sets nor reads are left out. */
import {
  bool,
  bytes,
  int,
  nested,
  packedInts,
  repeated,
  repeatedStrings,
  sparseMessage,
  string,
  stringMap,
} from '../../../../base/proto-messages.js'

export const empty = sparseMessage({})
export const versionRequest = sparseMessage({ version: string(1) })
export const versionResponse = sparseMessage({
  version: string(1),
  runtimeName: string(2),
  runtimeVersion: string(3),
  runtimeApiVersion: string(4),
})
export const statusRequest = sparseMessage({ verbose: bool(1) })
const runtimeCondition = sparseMessage({ type: string(1), status: bool(2), reason: string(3), message: string(4) })
const runtimeStatus = sparseMessage({ conditions: repeated(1, runtimeCondition) })
const runtimeHandlerFeatures = sparseMessage({ recursiveReadOnlyMounts: bool(1), userNamespaces: bool(2) })
const runtimeHandler = sparseMessage({ name: string(1), features: nested(2, runtimeHandlerFeatures) })
const runtimeFeatures = sparseMessage({ supplementalGroupsPolicy: bool(1) })
export const statusResponse = sparseMessage({
  status: nested(1, runtimeStatus),
  info: stringMap(2),
  runtimeHandlers: repeated(3, runtimeHandler),
  features: nested(4, runtimeFeatures),
})
const linuxRuntimeConfiguration = sparseMessage({ cgroupDriver: int(1) })
export const runtimeConfigResponse = sparseMessage({ linux: nested(1, linuxRuntimeConfiguration) })
const networkConfig = sparseMessage({ podCidr: string(1) })
const runtimeConfig = sparseMessage({ networkConfig: nested(1, networkConfig) })
export const updateRuntimeConfigRequest = sparseMessage({ runtimeConfig: nested(1, runtimeConfig) })

const podSandboxMetadata = sparseMessage({ name: string(1), uid: string(2), namespace: string(3), attempt: int(4) })
const dnsConfig = sparseMessage({ servers: repeatedStrings(1), searches: repeatedStrings(2), options: repeatedStrings(3) })
const portMapping = sparseMessage({ protocol: int(1), containerPort: int(2), hostPort: int(3), hostIp: string(4) })
const idMapping = sparseMessage({ hostId: int(1), containerId: int(2), length: int(3) })
const userNamespace = sparseMessage({ mode: int(1), uids: repeated(2, idMapping), gids: repeated(3, idMapping) })
const namespaceOption = sparseMessage({
  network: int(1),
  pid: int(2),
  ipc: int(3),
  targetId: string(4),
  usernsOptions: nested(5, userNamespace),
})
const selinuxOption = sparseMessage({ user: string(1), role: string(2), type: string(3), level: string(4) })
const int64Value = sparseMessage({ value: int(1) })
const securityProfile = sparseMessage({ profileType: int(1), localhostRef: string(2) })
const sandboxSecurityContext = sparseMessage({
  namespaceOptions: nested(1, namespaceOption),
  selinuxOptions: nested(2, selinuxOption),
  runAsUser: nested(3, int64Value),
  readonlyRootfs: bool(4),
  supplementalGroups: packedInts(5),
  privileged: bool(6),
  seccompProfilePath: string(7),
  runAsGroup: nested(8, int64Value),
  seccomp: nested(9, securityProfile),
  apparmor: nested(10, securityProfile),
  supplementalGroupsPolicy: int(11),
})
const hugepageLimit = sparseMessage({ pageSize: string(1), limit: int(2) })
const resources = sparseMessage({
  cpuPeriod: int(1),
  cpuQuota: int(2),
  cpuShares: int(3),
  memoryLimitInBytes: int(4),
  oomScoreAdj: int(5),
  cpusetCpus: string(6),
  cpusetMems: string(7),
  hugepageLimits: repeated(8, hugepageLimit),
  unified: stringMap(9),
  memorySwapLimitInBytes: int(10),
})
const linuxPodSandboxConfig = sparseMessage({
  cgroupParent: string(1),
  securityContext: nested(2, sandboxSecurityContext),
  sysctls: stringMap(3),
  overhead: nested(4, resources),
  resources: nested(5, resources),
})
const podSandboxConfig = sparseMessage({
  metadata: nested(1, podSandboxMetadata),
  hostname: string(2),
  logDirectory: string(3),
  dnsConfig: nested(4, dnsConfig),
  portMappings: repeated(5, portMapping),
  labels: stringMap(6),
  annotations: stringMap(7),
  linux: nested(8, linuxPodSandboxConfig),
})
export const runPodSandboxRequest = sparseMessage({ config: nested(1, podSandboxConfig), runtimeHandler: string(2) })
export const sandboxId = sparseMessage({ podSandboxId: string(1) })
const podIp = sparseMessage({ ip: string(1) })
const podSandboxNetworkStatus = sparseMessage({ ip: string(1), additionalIps: repeated(2, podIp) })
const podSandboxStatus = sparseMessage({
  id: string(1),
  metadata: nested(2, podSandboxMetadata),
  state: int(3),
  createdAt: int(4),
  network: nested(5, podSandboxNetworkStatus),
  labels: stringMap(7),
})
export const podSandboxStatusResponse = sparseMessage({ status: nested(1, podSandboxStatus), info: stringMap(2) })
export const podSandboxStatusRequest = sparseMessage({ podSandboxId: string(1), verbose: bool(2) })
const podSandbox = sparseMessage({
  id: string(1),
  metadata: nested(2, podSandboxMetadata),
  state: int(3),
  createdAt: int(4),
  labels: stringMap(5),
  annotations: stringMap(6),
  runtimeHandler: string(7),
})
export const listPodSandboxResponse = sparseMessage({ items: repeated(1, podSandbox) })

const containerMetadata = sparseMessage({ name: string(1), attempt: int(2) })
const imageSpec = sparseMessage({ image: string(1), annotations: stringMap(2), userSpecifiedImage: string(18), runtimeHandler: string(19) })
const keyValue = sparseMessage({ key: string(1), value: string(2) })
const mount = sparseMessage({
  containerPath: string(1),
  hostPath: string(2),
  readonly: bool(3),
  selinuxRelabel: bool(4),
  propagation: int(5),
  uidMappings: repeated(6, idMapping),
  gidMappings: repeated(7, idMapping),
  recursiveReadOnly: bool(8),
})
const device = sparseMessage({ containerPath: string(1), hostPath: string(2), permissions: string(3) })
const capability = sparseMessage({ addCapabilities: repeatedStrings(1), dropCapabilities: repeatedStrings(2) })
const containerSecurityContext = sparseMessage({
  capabilities: nested(1, capability),
  privileged: bool(2),
  namespaceOptions: nested(3, namespaceOption),
  selinuxOptions: nested(4, selinuxOption),
  runAsUser: nested(5, int64Value),
  runAsUsername: string(6),
  readonlyRootfs: bool(7),
  supplementalGroups: packedInts(8),
  apparmorProfile: string(9),
  seccompProfilePath: string(10),
  noNewPrivs: bool(11),
  runAsGroup: nested(12, int64Value),
  maskedPaths: repeatedStrings(13),
  readonlyPaths: repeatedStrings(14),
  seccomp: nested(15, securityProfile),
  apparmor: nested(16, securityProfile),
  supplementalGroupsPolicy: int(17),
})
const linuxContainerConfig = sparseMessage({ resources: nested(1, resources), securityContext: nested(2, containerSecurityContext) })
const cdiDevice = sparseMessage({ name: string(1) })
export const containerConfig = sparseMessage({
  metadata: nested(1, containerMetadata),
  image: nested(2, imageSpec),
  command: repeatedStrings(3),
  args: repeatedStrings(4),
  workingDir: string(5),
  envs: repeated(6, keyValue),
  mounts: repeated(7, mount),
  devices: repeated(8, device),
  labels: stringMap(9),
  annotations: stringMap(10),
  logPath: string(11),
  stdin: bool(12),
  stdinOnce: bool(13),
  tty: bool(14),
  linux: nested(15, linuxContainerConfig),
  cdiDevices: repeated(17, cdiDevice),
  stopSignal: int(18),
})
export const createContainerRequest = sparseMessage({
  podSandboxId: string(1),
  config: nested(2, containerConfig),
  sandboxConfig: nested(3, podSandboxConfig),
})
export const containerId = sparseMessage({ containerId: string(1) })
export const stopContainerRequest = sparseMessage({ containerId: string(1), timeout: int(2) })
const container = sparseMessage({
  id: string(1),
  podSandboxId: string(2),
  metadata: nested(3, containerMetadata),
  image: nested(4, imageSpec),
  imageRef: string(5),
  state: int(6),
  createdAt: int(7),
  labels: stringMap(8),
  annotations: stringMap(9),
  imageId: string(10),
})
export const listContainersResponse = sparseMessage({ containers: repeated(1, container) })
export const containerStatusRequest = sparseMessage({ containerId: string(1), verbose: bool(2) })
const linuxContainerUser = sparseMessage({ uid: int(1), gid: int(2), supplementalGroups: packedInts(3) })
const containerUser = sparseMessage({ linux: nested(1, linuxContainerUser) })
const containerStatus = sparseMessage({
  id: string(1),
  metadata: nested(2, containerMetadata),
  state: int(3),
  createdAt: int(4),
  startedAt: int(5),
  finishedAt: int(6),
  exitCode: int(7),
  image: nested(8, imageSpec),
  imageRef: string(9),
  reason: string(10),
  message: string(11),
  labels: stringMap(12),
  annotations: stringMap(13),
  mounts: repeated(14, mount),
  logPath: string(15),
  imageId: string(17),
  user: nested(18, containerUser),
  stopSignal: int(19),
})
export const containerStatusResponse = sparseMessage({ status: nested(1, containerStatus), info: stringMap(2) })
export const updateContainerResourcesRequest = sparseMessage({ containerId: string(1), linux: nested(2, resources) })
export const execSyncRequest = sparseMessage({ containerId: string(1), cmd: repeatedStrings(2), timeout: int(3) })
export const execSyncResponse = sparseMessage({ stdout: bytes(1), stderr: bytes(2), exitCode: int(3) })
export const execRequest = sparseMessage({
  containerId: string(1),
  cmd: repeatedStrings(2),
  tty: bool(3),
  stdin: bool(4),
  stdout: bool(5),
  stderr: bool(6),
})
export const attachRequest = sparseMessage({ containerId: string(1), stdin: bool(2), tty: bool(3), stdout: bool(4), stderr: bool(5) })
export const portForwardRequest = sparseMessage({ podSandboxId: string(1), port: packedInts(2) })
export const urlResponse = sparseMessage({ url: string(1) })

const image = sparseMessage({
  id: string(1),
  repoTags: repeatedStrings(2),
  repoDigests: repeatedStrings(3),
  size: int(4),
  uid: nested(5, int64Value),
  username: string(6),
  pinned: bool(8),
})
export const listImagesResponse = sparseMessage({ images: repeated(1, image) })
export const imageStatusRequest = sparseMessage({ image: nested(1, imageSpec), verbose: bool(2) })
export const imageStatusResponse = sparseMessage({ image: nested(1, image), info: stringMap(2) })
const authConfig = sparseMessage({
  username: string(1),
  password: string(2),
  auth: string(3),
  serverAddress: string(4),
  identityToken: string(5),
  registryToken: string(6),
})
export const pullImageRequest = sparseMessage({
  image: nested(1, imageSpec),
  auth: nested(2, authConfig),
  sandboxConfig: nested(3, podSandboxConfig),
})
export const pullImageResponse = sparseMessage({ imageRef: string(1) })
export const removeImageRequest = sparseMessage({ image: nested(1, imageSpec) })
const filesystemIdentifier = sparseMessage({ mountpoint: string(1) })
const filesystemUsage = sparseMessage({
  timestamp: int(1),
  fsId: nested(2, filesystemIdentifier),
  usedBytes: nested(3, int64Value),
  inodesUsed: nested(4, int64Value),
})
export const imageFsInfoResponse = sparseMessage({
  imageFilesystems: repeated(1, filesystemUsage),
  containerFilesystems: repeated(2, filesystemUsage),
})

const containerAttributes = sparseMessage({ id: string(1), metadata: nested(2, containerMetadata), labels: stringMap(3) })
const cpuUsage = sparseMessage({ timestamp: int(1), usageCoreNanoSeconds: nested(2, int64Value), usageNanoCores: nested(3, int64Value) })
const memoryUsage = sparseMessage({
  timestamp: int(1),
  workingSetBytes: nested(2, int64Value),
  usageBytes: nested(4, int64Value),
  rssBytes: nested(5, int64Value),
})
const containerStats = sparseMessage({
  attributes: nested(1, containerAttributes),
  cpu: nested(2, cpuUsage),
  memory: nested(3, memoryUsage),
  writableLayer: nested(4, filesystemUsage),
})
export const listContainerStatsResponse = sparseMessage({ stats: repeated(1, containerStats) })
