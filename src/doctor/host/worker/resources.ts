/** Compares the free disk space, inodes and memory of each host with its kubelet's hard eviction thresholds. */
import { isQuantity, quantityValue } from '../../../api/quantity.js'
import { sh } from '../../../base/shell-word.js'
import { kubeletFields } from '../../../kubelet/configuration/kubelet-fields.js'
import type { Check, Finding } from '../../findings/check.js'
import { machineSubject } from '../../objects/subject.js'
import { type FileSystem, fileSystems } from '../file-systems.js'
import type { Hosts } from '../host.js'
import { ifReadable, perHost, type VisibleHost } from '../per-host.js'
import { replaceMatch, sedLiteral } from '../../checks/scripts.js'
import { type Kubelet, kubeletOn, perKubelet, settingText, thenRestart } from './kubelet.js'

/** The directories that a node writes to, with the name of their file system in eviction signals. */
const directories: Readonly<Record<string, string | undefined>> = {
  '/var/lib/kubelet': 'nodefs',
  '/var/lib/containerd': 'imagefs',
  '/var/lib/etcd': undefined,
  '/var/log/pods': undefined,
  '/var/log': undefined,
}
/** Below both limits, writes are about to fail: for example, etcd needs room for its next write-ahead log. */
const freeShareMin = 0.02
const freeBytesMin = 2 * 2 ** 30

interface Supply {
  /** The eviction signal, if the kubelet watches this supply. */
  readonly signal?: string
  readonly free: number
  readonly total: number
  readonly isExhausted: boolean
  readonly show: (amount: number) => string
  /** The finding for a real shortage. */
  readonly shortage: Pick<Finding, 'cause' | 'remedy' | 'commands'>
}

export const disk: Check<Hosts> = {
  id: 'host-disk',
  area: 'node',
  title: 'hosts that are out of disk space or inodes, or below an eviction threshold for them',
  explanation: {
    reads: 'The free space and inodes of each host.',
    manually: 'On the host, check the file systems that hold the data of the kubelet, the runtime and etcd.',
    commands: ['df -h', 'df -i'],
  },
  run: perHost(async (host) => {
    const found = host.view.canRun ? await fileSystems(host.view, Object.keys(directories)) : [host.fileSystem ?? []].flat()
    const kubelet = await ifReadable(kubeletOn(host))
    // The directories are usually on one file system, so the first finding stands for all.
    return found.flatMap((each) => suppliesOf(host, each).flatMap((supply) => findingOf(host, kubelet, supply))).slice(0, 1)
  }),
}

export const memory: Check<Hosts> = {
  id: 'host-memory',
  area: 'node',
  title: 'hosts whose available memory is below the eviction threshold',
  explanation: {
    reads: "The available memory of each host and the kubelet's eviction thresholds.",
    manually: "On the host, compare the available memory with evictionHard in the kubelet's configuration.",
    commands: ['free -m', 'cat /var/lib/kubelet/config.yaml'],
  },
  run: perKubelet(async (kubelet) => {
    const { node, view } = kubelet
    const info = (await view.file('/proc/meminfo')) ?? ''
    const bytesOf = (key: string) => Number(new RegExp(`^${key}:\\s*(\\d+)`, 'm').exec(info)?.[1]) * 1024
    const shortage = {
      cause: `${node} is low on memory, so the kubelet evicts pods (MemoryPressure)`,
      remedy: 'Stop or limit the processes that use the most memory, or add memory.',
      commands: [view.command('ps -eo rss,pid,comm --sort=-rss | head')],
    }
    const amounts = { free: bytesOf('MemAvailable'), total: bytesOf('MemTotal') }
    return findingOf(kubelet, kubelet, { signal: 'memory.available', ...amounts, isExhausted: false, show: mebibytes, shortage })
  }),
}

const mebibytes = (bytes: number): string => `${Math.round(bytes / 2 ** 20)} MiB`

function suppliesOf({ node, view }: VisibleHost, { directory, bytes, freeBytes, inodes, freeInodes }: FileSystem): readonly Supply[] {
  const name = directories[directory]
  const where = `${view.shown(directory)} on ${node}`
  const largest = (option: string) => [
    view.command(`du -x ${option} ${sh`"$(df --output=target ${view.shown(directory)} | tail -n 1)"`} | sort -h | tail -n 20`),
  ]
  const isFull = freeBytes < Math.min(bytes * freeShareMin, freeBytesMin)
  return [
    {
      signal: name && `${name}.available`,
      free: freeBytes,
      total: bytes,
      isExhausted: isFull,
      show: mebibytes,
      shortage: {
        cause: `the disk of ${where} is ${isFull ? 'full' : 'so full that the kubelet evicts pods (DiskPressure)'}`,
        remedy: 'Find the largest files, and delete logs, images and other data that you do not need.',
        commands: view.canRun ? largest('-ah') : [],
      },
    },
    {
      signal: name && `${name}.inodesFree`,
      free: freeInodes,
      total: inodes,
      isExhausted: freeInodes < inodes * freeShareMin,
      show: (count) => `${Math.round(count)} inodes`,
      shortage: {
        cause: `the file system of ${where} is out of inodes`,
        remedy: 'Find the directories with the most files, and delete the files that you do not need.',
        commands: view.canRun ? largest('--inodes') : [],
      },
    },
  ]
}

const defaults: Readonly<Record<string, string>> = kubeletFields.evictionHard.default

/** Returns the threshold of a signal. A configuration that sets any threshold turns off the defaults of the others. */
function thresholdOf({ setup }: Kubelet, signal: string): string | undefined {
  const given = setup.setting('evictionHard')?.value
  if (given === undefined) return defaults[signal]
  return given
    .split(',')
    .map((pair) => pair.split(/[=<]/))
    .find(([name]) => name === signal)?.[1]
}

/** "100%" turns a threshold off. */
function amountOf(threshold: string | undefined, total: number): number {
  if (threshold?.endsWith('%')) return threshold === '100%' ? 0 : (Number.parseFloat(threshold) / 100) * total
  return threshold && isQuantity(threshold) ? quantityValue(threshold) : 0
}

function findingOf({ node }: VisibleHost, kubelet: Kubelet | undefined, supply: Supply): readonly Finding[] {
  const { signal = '', free, total, isExhausted, show, shortage } = supply
  const threshold = kubelet && thresholdOf(kubelet, signal)
  const least = amountOf(threshold, total)
  if (!isExhausted && !(total > 0 && free < least)) return []
  const about = [machineSubject(node)]
  const evidence = [`${show(free)} of ${show(total)} free`, ...(free < least ? [`the kubelet evicts at ${signal}<${threshold}`] : [])]
  const setting = kubelet?.setup.setting('evictionHard')
  if (isExhausted || !kubelet || !setting || least < total / 2) return [{ ...shortage, about, evidence }]
  const usual = defaults[signal] ?? '5%'
  const script = replaceMatch(setting.file, `(${sedLiteral(signal)}["']?[:<] *["']?)${sedLiteral(threshold ?? '')}`, usual)
  return [
    {
      cause: `${settingText(kubelet, setting)} sets ${signal} to ${threshold}, which is more than the node has free, so the kubelet evicts pods`,
      about,
      evidence,
      remedy: `Lower the threshold, and restart the kubelet. The default is ${usual}.`,
      commands: thenRestart(kubelet, script, setting.file),
    },
  ]
}
