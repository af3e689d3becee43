import { createHash } from 'node:crypto'
import { mkdir, readdir, readFile, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { Buffer } from 'node:buffer'
import type { CSIPersistentVolumeSource, Pod, Secret } from '../../../api/types/core-v1.js'
import type { CSIDriver as CsiDriverObject, VolumeAttachment } from '../../../api/types/storage-v1.js'
import { ignoreNotFound } from '../../../api/status.js'
import { messageOf } from '../../../base/errors.js'
import { writeFileAtomically } from '../../../base/node/files.js'
import { grpcCode } from '../../../base/node/grpc/status.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { RuntimeError } from '../../runtime.js'
import { attachLimitExceeded, notAttached } from '../pod-resources.js'
import { setOwnership } from '../files/ownership.js'
import type { TokenManager } from '../tokens/token-manager.js'
import { Turns } from '../../../base/turns.js'
import { lifecycleModeProblem } from '../lifecycle-mode.js'
import { specName, type VolumeReady, type VolumeRequest, type VolumeSpec, type VolumeType } from '../volume-type.js'
import { type CsiDriver, mayStillRun } from './driver.js'
import { type AccessMode, accessModes, nodeCapabilities, type VolumeCapability } from './messages.js'
import type { CsiDrivers } from './registration.js'
import { mountContext } from './selinux-context.js'

/**
 * Mounts CSI volumes. The control plane attaches a volume if its driver requires that. The kubelet then stages it once and publishes it to
 * each pod. vol_data.json has the data that a restarted kubelet needs for teardown.
 */
export interface CsiVolumeOptions {
  readonly client: Client
  readonly tokens: TokenManager
  readonly rootDir: string
  readonly nodeName: string
  readonly drivers: Pick<CsiDrivers, 'driver' | 'spec' | 'update'>
  /** True if SELinux is enabled on the host. */
  readonly hasSeLinux?: boolean
  /** Returns whether the Node's status lists the volume as in use, which prevents its detachment. Defaults to true. */
  isReported?(volume: string): boolean
}

interface VolumeData {
  readonly driverName: string
  readonly volumeHandle: string
  readonly specVolID: string
  readonly nodeName: string
  readonly volumeLifecycleMode: 'Persistent' | 'Ephemeral'
  readonly block: boolean
  /** It is absent if the volume is mounted without an SELinux context. */
  readonly seLinuxMountContext?: string
}

interface Volume {
  readonly driver: CsiDriver
  readonly object: CsiDriverObject | undefined
  readonly data: VolumeData
  readonly source: CSIPersistentVolumeSource
  readonly capability: VolumeCapability
  readonly capabilities: ReadonlySet<number>
}

export const csiPlugin = 'kubernetes.io/csi'
const dataFile = 'vol_data.json'

export function csiVolume(options: CsiVolumeOptions): VolumeType {
  // One pod must not unstage a volume while another is between staging and publishing it.
  const turns = new Turns()
  return {
    plugin: csiPlugin,
    handles: ({ volume, persistent }) => volume.csi !== undefined || persistent?.spec?.csi !== undefined,
    attachable: ({ persistent }) => (persistent?.spec?.csi ? uniqueName(persistent.spec.csi) : undefined),
    setUp: (request) => setUp(options, turns, request),
    requiresRemount: ({ volume, persistent }) =>
      options.drivers.spec((volume.csi ?? persistent?.spec?.csi)?.driver ?? '')?.requiresRepublish === true,
    expand: (request, bytes) => expand(options, request, bytes),
    async tearDown(directory) {
      const data = await readData(directory)
      if (data) await turns.take(keyOf(data), () => tearDown(options, directory, data))
    },
  }
}

async function setUp(options: CsiVolumeOptions, turns: Turns, request: VolumeRequest): Promise<VolumeReady> {
  const { spec, pod } = request
  const volume = await volumeOf(options, request)
  const { driver, data, source, capability } = volume
  const readOnly = spec.readOnly || source.readOnly === true
  const directory = placeOf(request)
  const targetPath = targetOf(request)
  const publishContext = await attachment(options, volume, spec)
  const staging = stagingOf(options, volume)
  const common = { volumeId: data.volumeHandle, publishContext, stagingPath: staging, capability }
  const tokens = await podTokens(options, volume, pod)
  // Drivers log the volume context, but not the secrets (KEP-5538).
  const tokensAreSecret = volume.object?.spec?.serviceAccountTokenInSecrets
  const publishing = {
    ...common,
    targetPath,
    readOnly,
    secrets: { ...(await publishSecrets(options, pod, spec)), ...(tokensAreSecret ? tokens : {}) },
    volumeContext: { ...source.volumeAttributes, ...podInfo(volume, pod), ...(tokensAreSecret ? {} : tokens) },
  }
  await turns.take(keyOf(data), async () => {
    if (options.hasSeLinux && !request.isRemount) await assertSameContext(options.rootDir, data)
    if (!request.isRemount) await (staging === '' ? writeData(directory, data) : stage(options, volume, directory, common))
    await driver.publish(publishing)
  })
  if (request.fsGroup && !spec.block && !readOnly && !capability.mount?.group && ownedByGroup(volume, spec))
    await setOwnership(targetPath, { fsGroup: request.fsGroup.id, policy: request.fsGroup.policy, readOnly })
  return { path: targetPath, readOnly, selinuxRelabel: !spec.block && !data.seLinuxMountContext }
}

/** Calls NodeExpandVolume, if the driver supports it. */
async function expand(options: CsiVolumeOptions, request: VolumeRequest, bytes: number): Promise<void> {
  const volume = await volumeOf(options, request)
  const { driver, data, capability, capabilities } = volume
  if (!capabilities.has(nodeCapabilities.expand)) return
  const secrets = await secretData(options.client, request.spec.persistent?.spec?.csi?.nodeExpandSecretRef)
  const place = { targetPath: targetOf(request), stagingPath: stagingOf(options, volume) }
  await driver.expand({ volumeId: data.volumeHandle, ...place, capability, secrets, bytes })
}

async function volumeOf(options: CsiVolumeOptions, request: VolumeRequest): Promise<Volume> {
  const { pod, spec, fsGroup } = request
  const uid = pod.metadata.uid ?? ''
  const inline = spec.volume.csi
  const source: CSIPersistentVolumeSource | undefined =
    spec.persistent?.spec?.csi ?? (inline ? { ...inline, volumeHandle: `csi-${sha256(uid + spec.name)}` } : undefined)
  if (!source) throw new Error('the volume is not a CSI volume')
  const driver = options.drivers.driver(source.driver)
  if (!driver)
    throw new Error(
      `kubernetes.io/csi: mounter.SetUpAt failed to get CSI client: driver name ${source.driver} not found in the list of registered CSI drivers`,
    )
  const [object, capabilities] = await Promise.all([driverObject(options.client, source.driver), driver.capabilities()])
  const mode = spec.persistent ? 'Persistent' : 'Ephemeral'
  const unsupported = lifecycleModeProblem(mode, source.driver, object)
  if (unsupported) throw new Error(unsupported)
  const group = fsGroup && capabilities.has(nodeCapabilities.mountGroup) ? { group: String(fsGroup.id) } : {}
  const context = options.hasSeLinux && object?.spec?.seLinuxMount ? await seLinuxContext(request) : ''
  const flags = [...(spec.persistent?.spec?.mountOptions ?? []), ...(context ? [`context="${context}"`] : [])]
  const mount = { fsType: source.fsType ?? '', flags, ...group }
  return {
    driver,
    object,
    source,
    capabilities,
    capability: { accessMode: accessModeOf(spec, capabilities), ...(spec.block ? {} : { mount }) },
    data: {
      driverName: source.driver,
      volumeHandle: source.volumeHandle,
      specVolID: specName(spec),
      nodeName: options.nodeName,
      volumeLifecycleMode: mode,
      block: spec.block,
      ...(context ? { seLinuxMountContext: context } : {}),
    },
  }
}

async function stage(
  options: CsiVolumeOptions,
  { driver, data, source }: Volume,
  podDirectory: string,
  common: { volumeId: string; publishContext: Readonly<Record<string, string>>; stagingPath: string; capability: VolumeCapability },
): Promise<void> {
  const secrets = await secretData(options.client, source.nodeStageSecretRef)
  await mkdir(common.stagingPath, { recursive: true, mode: 0o750 })
  const created: string[] = []
  for (const directory of [podDirectory, dirname(common.stagingPath)]) {
    if (!(await readData(directory))) created.push(directory)
    await writeData(directory, data)
  }
  try {
    await driver.stage({ ...common, secrets, volumeContext: source.volumeAttributes ?? {} })
  } catch (error) {
    // After a definite failure there is nothing to undo, and a driver that does not know the volume would block the pod's deletion.
    if (!mayStillRun(error)) for (const directory of created) await rm(join(directory, dataFile))
    const message = `MountVolume.MountDevice failed for volume "${data.specVolID}" : ${messageOf(error)}`
    throw new RuntimeError('FailedMount', message, { cause: error })
  }
}

/** Returns the attachment metadata, which is empty if no attachment is required. Throws until the volume is attached. */
async function attachment(
  { client, nodeName, drivers, isReported = () => true }: CsiVolumeOptions,
  { object, data, source }: Volume,
  spec: VolumeSpec,
): Promise<Readonly<Record<string, string>>> {
  if (data.volumeLifecycleMode === 'Ephemeral' || object?.spec?.attachRequired === false) return {}
  const name = `csi-${sha256(data.volumeHandle + data.driverName + nodeName)}`
  const found = await ignoreNotFound(client.resource<VolumeAttachment>(resources.volumeAttachments).get('', name))
  if (found?.status?.attachError?.errorCode === grpcCode.resourceExhausted && object?.spec?.nodeAllocatableUpdatePeriodSeconds) {
    // With the corrected limit, the scheduler places the pod's replacement on another node (KEP-4876).
    await drivers.update(data.driverName)
    const message = `Node has reached its volume attachment limit, rejecting pod. Cannot attach volume "${specName(spec)}": ${found.status.attachError.message}`
    throw new RuntimeError(attachLimitExceeded, message)
  }
  if (found?.status?.attachError)
    throw new RuntimeError(
      'FailedMount',
      `MountVolume.WaitForAttach failed for volume "${specName(spec)}" : ${found.status.attachError.message}`,
    )
  if (!found?.status?.attached || !isReported(uniqueName(source)))
    throw new RuntimeError(notAttached, `Volume "${specName(spec)}" is not attached according to node status`)
  return found.status.attachmentMetadata ?? {}
}

function driverObject(client: Client, name: string): Promise<CsiDriverObject | undefined> {
  return ignoreNotFound(client.resource<CsiDriverObject>(resources.csiDrivers).get('', name))
}

/** Returns the volume context that `podInfoOnMount` adds. */
function podInfo({ object, data }: Volume, { metadata, spec }: Pod): Record<string, string> {
  if (!object?.spec?.podInfoOnMount) return {}
  return {
    'csi.storage.k8s.io/pod.name': metadata.name ?? '',
    'csi.storage.k8s.io/pod.namespace': metadata.namespace ?? '',
    'csi.storage.k8s.io/pod.uid': metadata.uid ?? '',
    'csi.storage.k8s.io/serviceAccount.name': spec?.serviceAccountName || 'default',
    'csi.storage.k8s.io/ephemeral': String(data.volumeLifecycleMode === 'Ephemeral'),
  }
}

/** Returns the entry with the ServiceAccount tokens of `tokenRequests`. */
async function podTokens({ tokens }: CsiVolumeOptions, { object }: Volume, pod: Pod): Promise<Record<string, string>> {
  const { namespace = '', name = '', uid = '' } = pod.metadata
  const serviceAccount = pod.spec?.serviceAccountName || 'default'
  const wanted = object?.spec?.tokenRequests ?? []
  if (wanted.length === 0) return {}
  const made: Record<string, object> = {}
  for (const { audience = '', expirationSeconds = 3_600 } of wanted as readonly { audience?: string; expirationSeconds?: number }[]) {
    const token = await tokens.token({ namespace, serviceAccount, podName: name, podUid: uid, audience, expirationSeconds })
    made[audience] = { token: token.token, expirationTimestamp: new Date(token.expiresAtMs).toISOString() }
  }
  return { 'csi.storage.k8s.io/serviceAccount.tokens': JSON.stringify(made) }
}

function publishSecrets({ client }: CsiVolumeOptions, pod: Pod, { persistent, volume }: VolumeSpec): Promise<Record<string, string>> {
  if (persistent) return secretData(client, persistent.spec?.csi?.nodePublishSecretRef)
  const name = volume.csi?.nodePublishSecretRef?.name
  return secretData(client, name ? { name, namespace: pod.metadata.namespace ?? '' } : undefined)
}

async function secretData(
  client: Client,
  ref: { readonly name?: string; readonly namespace?: string } | undefined,
): Promise<Record<string, string>> {
  if (!ref?.name) return {}
  const { data = {} } = await client.resource<Secret>(resources.secrets).get(ref.namespace ?? '', ref.name)
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]))
}

function accessModeOf({ persistent }: VolumeSpec, capabilities: ReadonlySet<number>): AccessMode {
  const modes = persistent?.spec?.accessModes ?? ['ReadWriteOnce']
  const precise = capabilities.has(nodeCapabilities.singleNodeMultiWriter)
  if (modes.includes('ReadWriteMany')) return accessModes.MULTI_NODE_MULTI_WRITER
  if (modes.includes('ReadWriteOncePod')) return precise ? accessModes.SINGLE_NODE_SINGLE_WRITER : accessModes.SINGLE_NODE_WRITER
  if (modes.includes('ReadWriteOnce')) return precise ? accessModes.SINGLE_NODE_MULTI_WRITER : accessModes.SINGLE_NODE_WRITER
  return accessModes.MULTI_NODE_READER_ONLY
}

/** Returns whether fsGroup applies (KEP-1682). The default fsGroupPolicy requires a ReadWriteOnce(Pod) volume with an fsType. */
function ownedByGroup({ object, source }: Volume, { persistent }: VolumeSpec): boolean {
  const policy = object?.spec?.fsGroupPolicy ?? 'ReadWriteOnceWithFSType'
  if (policy !== 'ReadWriteOnceWithFSType') return policy === 'File'
  const single = !persistent || (persistent.spec?.accessModes ?? []).some((mode) => mode === 'ReadWriteOnce' || mode === 'ReadWriteOncePod')
  return single && Boolean(source.fsType)
}

/** A volume that is already mounted for the pod keeps its context, even if an earlier release mounted it without one. */
async function seLinuxContext(request: VolumeRequest): Promise<string> {
  const { pod, spec } = request
  if (!spec.persistent || spec.block) return ''
  const mounted = await readData(placeOf(request))
  return mounted ? (mounted.seLinuxMountContext ?? '') : mountContext(pod, spec.name)
}

/** A file system has only one context, so a pod with another label waits until the others have unmounted it. */
async function assertSameContext(rootDir: string, data: VolumeData): Promise<void> {
  for await (const { data: other } of volumesOnDisk(rootDir))
    if (keyOf(other) === keyOf(data) && other.seLinuxMountContext !== data.seLinuxMountContext)
      throw new Error(
        `conflicting SELinux labels of volume ${data.specVolID}: another pod on this node has mounted it with a different label`,
      )
}

/** Returns the volume's name in the Node's status. */
function uniqueName({ driver, volumeHandle }: CSIPersistentVolumeSource): string {
  return `${csiPlugin}/${driver}^${volumeHandle}`
}

function keyOf({ driverName, volumeHandle }: VolumeData): string {
  return uniqueName({ driver: driverName, volumeHandle })
}

/** Block volumes are in volumeDevices instead of volumes. */
function placeOf({ spec, directory }: VolumeRequest): string {
  return spec.block ? directory.replace('/volumes/', '/volumeDevices/') : directory
}

function targetOf(request: VolumeRequest): string {
  return join(placeOf(request), request.spec.block ? 'dev' : 'mount')
}

/** Returns the node-wide staging path, or "" if the volume is not staged. */
function stagingOf({ rootDir }: CsiVolumeOptions, { capabilities, data }: Volume): string {
  const isStaged = capabilities.has(nodeCapabilities.stageUnstage) && data.volumeLifecycleMode === 'Persistent'
  return isStaged ? stagingPath(rootDir, data) : ''
}

function stagingPath(rootDir: string, { driverName, volumeHandle, specVolID, block }: VolumeData): string {
  const base = join(rootDir, 'plugins', 'kubernetes.io', 'csi')
  return block ? join(base, 'volumeDevices', 'staging', specVolID, 'dev') : join(base, driverName, sha256(volumeHandle), 'globalmount')
}

async function tearDown(options: CsiVolumeOptions, directory: string, data: VolumeData): Promise<void> {
  const driver = options.drivers.driver(data.driverName)
  if (!driver)
    throw new Error(
      `kubernetes.io/csi: Unmounter.TearDownAt failed to get CSI client: driver name ${data.driverName} not found in the list of registered CSI drivers`,
    )
  await driver.unpublish(data.volumeHandle, join(directory, data.block ? 'dev' : 'mount'))
  const staged = stagingPath(options.rootDir, data)
  if ((await readData(dirname(staged))) && !(await isUsedElsewhere(options.rootDir, directory, data))) {
    await driver.unstage(data.volumeHandle, staged)
    await rm(dirname(staged), { recursive: true, force: true })
  }
  // This comes last, so that a failed call is repeated and the volume stays attached until then.
  await rm(join(directory, dataFile), { force: true })
}

/** Reconstructs the unique names of each pod's volumes from disk after a kubelet restart, by pod UID. */
export async function csiVolumesOnDisk(rootDir: string): Promise<Map<string, string[]>> {
  const found = new Map<string, string[]>()
  for await (const { uid, data } of volumesOnDisk(rootDir)) {
    if (data.volumeLifecycleMode === 'Persistent') found.set(uid, [...(found.get(uid) ?? []), keyOf(data)])
  }
  return found
}

/** Whether a pod of this node has the volume in another directory. */
async function isUsedElsewhere(rootDir: string, directory: string, data: VolumeData): Promise<boolean> {
  for await (const other of volumesOnDisk(rootDir)) if (other.directory !== directory && keyOf(other.data) === keyOf(data)) return true
  return false
}

async function* volumesOnDisk(
  rootDir: string,
): AsyncGenerator<{ readonly uid: string; readonly directory: string; readonly data: VolumeData }> {
  const pods = join(rootDir, 'pods')
  for (const uid of await readdir(pods).catch(() => [])) {
    for (const folder of ['volumes', 'volumeDevices']) {
      const place = join(pods, uid, folder, 'kubernetes.io~csi')
      for (const name of await readdir(place).catch(() => [])) {
        const directory = join(place, name)
        const data = await readData(directory)
        if (data) yield { uid, directory, data }
      }
    }
  }
}

/** The data is written before the driver is called, so that a partial operation can be undone. */
async function writeData(directory: string, data: VolumeData): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o750 })
  // Operations on other volumes read the file at any time, so it must never be incomplete.
  writeFileAtomically(join(directory, dataFile), JSON.stringify(data))
}

async function readData(directory: string): Promise<VolumeData | undefined> {
  const text = await readFile(join(directory, dataFile), 'utf8').catch(() => undefined)
  return text === undefined ? undefined : (JSON.parse(text) as VolumeData)
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex')
}
