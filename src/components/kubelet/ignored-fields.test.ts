import { expect, it } from 'vitest'
import type { Field } from '../../kubelet/configuration/fields.js'
import { flagPaths, kubeletFields } from '../../kubelet/configuration/kubelet-fields.js'
import type { Document } from '../../kubelet/configuration/read.js'
import { parseFlags } from '../../component-base/flags/flags.js'
import { changesResult, type IgnoredSetting } from '../../component-base/ignored/ignored-settings.js'
import { table } from './flags.js'
import { harmlessFields } from './harmless-fields.js'
import { ignoredKubeletFields, ignoredKubeletFlags } from './ignored-fields.js'
import { supportedFields } from './supported-fields.js'

const ignoredIn = (document: Document) => ignoredKubeletFields(document).map(({ setting }) => setting)

function otherValue(field: Field): unknown {
  if (field.kind === 'group') return Object.fromEntries(Object.entries(field.fields).map(([key, inner]) => [key, otherValue(inner)]))
  if (field.kind === 'text') return field.oneOf?.find((each) => each !== field.default) ?? 'other'
  if (field.kind === 'bool') return !field.default
  if (field.kind === 'number') return field.default + 1
  return { duration: '77s', texts: ['other'], map: { other: '1' }, any: 7 }[field.kind]
}

it('reports every unsupported field that differs from its default, unless the kubelet behaves that way', () => {
  const silent = Object.entries(kubeletFields).filter(
    ([name, field]) => !supportedFields.has(name) && ignoredIn({ [name]: otherValue(field) }).length === 0,
  )
  expect(silent.map(([name]) => name)).toEqual(['enableProfilingHandler', 'enableDebugFlagsHandler'])
})

it.each<[Document, string[]]>([
  [{ eventRecordQPS: 0, enableControllerAttachDetach: false, resolvConf: '' }, ['eventRecordQPS', 'enableControllerAttachDetach']],
  [{ logging: { format: 'json', options: { json: { splitStream: true } } } }, ['logging.options.json.splitStream']],
  [{ memorySwap: { swapBehavior: 'LimitedSwap' }, failSwapOn: true }, []],
  [{ memorySwap: { swapBehavior: 'UnlimitedSwap' } }, ['memorySwap.swapBehavior']],
  [{ tlsMinVersion: 'VersionTLS11', tlsCipherSuites: ['TLS_TYPO'] }, ['tlsMinVersion', 'tlsCipherSuites']],
  [{ enforceNodeAllocatable: ['pods', 'kube-reserved'] }, ['enforceNodeAllocatable']],
  [
    { featureGates: { Typo: true, NodeSwap: false, KMSv1: true, OpenAPIEnums: true, WatchList: 'no' } },
    ['Typo', 'NodeSwap', 'KMSv1', 'WatchList'].map((gate) => `featureGates.${gate}`),
  ],
  // kubeadm writes zero values for the fields that it leaves to the kubelet.
  [{ syncFrequency: '0s', httpCheckFrequency: '20000ms', memorySwap: {}, logging: { flushFrequency: 0 }, readOnlyPort: 0 }, []],
])('in %j reports %j', (document, settings) => {
  expect(ignoredIn(document)).toEqual(settings)
})

const serious = (ignored: readonly IgnoredSetting[]): string[] =>
  ignored.filter(({ impact }) => impact === changesResult).map(({ setting }) => setting)

it('rejects the fields whose absence changes a result', () => {
  const document = { cpuManagerPolicy: 'static', readOnlyPort: 10_255, staticPodURL: 'http://127.0.0.1', reservedSystemCPUs: '0' }
  expect(serious(ignoredKubeletFields(document)).sort()).toEqual(Object.keys(document).sort())
})

it('accepts the settings of hardening and tuning guides', () => {
  const document = {
    streamingConnectionIdleTimeout: '5m',
    eventRecordQPS: 0,
    kubeAPIQPS: 200,
    maxParallelImagePulls: 5,
    nodeStatusUpdateFrequency: '4s',
    volumePluginDir: '/var/lib/kubelet/volumeplugins',
    tlsCipherSuites: ['TLS_RSA_WITH_AES_128_CBC_SHA', 'TLS_RSA_WITH_3DES_EDE_CBC_SHA'],
    featureGates: { RotateKubeletServerCertificate: true },
  }
  expect(serious(ignoredKubeletFields(document))).toEqual([])
  const argv = ['--read-only-port=0', '--event-qps=0', '--streaming-connection-idle-timeout=5m', '--kube-api-qps=9', '--vmodule=a=4']
  expect(serious(ignoredKubeletFlags(parseFlags(table, argv)))).toEqual([])
  expect(serious(ignoredKubeletFlags(parseFlags(table, ['--read-only-port=10255'])))).toEqual(['--read-only-port'])
})

it('has a harmless field for each flag without effect', () => {
  const fieldOf = (flag: string): string => flagPaths[flag] ?? flag.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase())
  const others = [...(table.withoutEffect ?? [])].filter((flag) => !Object.hasOwn(harmlessFields, fieldOf(flag)))
  expect(others).toEqual(['read-only-port', 'registry-qps'])
})

it('reports flags like the fields that they stand for', () => {
  const argv = ['--enforce-node-allocatable=system-reserved', '--fail-swap-on=false', '--max-pods=7', '--feature-gates=AtomicFIFO=false']
  expect(ignoredKubeletFlags(parseFlags(table, argv)).map(({ setting }) => setting)).toEqual([
    '--feature-gates=AtomicFIFO=false',
    '--enforce-node-allocatable',
  ])
})
