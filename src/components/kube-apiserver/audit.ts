/** Parses the --audit-* flags, which configure the policy and the log and webhook backends. */
import { stringifyJson } from '../../api/codec/exact-json.js'
import type { AuditOptions } from '../../apiserver/audit/auditor.js'
import { openLogFile } from '../../apiserver/audit/backends/log-file.js'
import { batchSink } from '../../apiserver/audit/batch.js'
import { type AuditEvent, type AuditSink, legacyLine } from '../../apiserver/audit/event.js'
import { readAuditPolicy } from '../../apiserver/audit/policy.js'
import { truncated } from '../../apiserver/audit/truncate.js'
import { webhookCaller } from '../../apiserver/webhooks/webhook-caller.js'
import type { Clock } from '../../base/clock.js'
import { dayMs } from '../../base/duration.js'
import type { Metrics } from '../../base/metrics.js'
import { FlagError, type Flags } from '../../component-base/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { readFlagFile } from '../../component-base/flags/flag-files.js'
import { remoteOf } from '../../apiserver/webhooks/remote.js'
import { type AuditBackend, blockingSink } from '../../apiserver/audit/blocking.js'
import { logAppender } from '../../apiserver/audit/backends/log.js'
import { webhookSender } from '../../apiserver/audit/backends/webhook.js'
import { warning } from '../../base/warning.js'

const backendFlagSuffixes = [
  'batch-buffer-size',
  'batch-max-size',
  'batch-max-wait',
  'batch-throttle-burst',
  'batch-throttle-enable',
  'batch-throttle-qps',
  'mode',
  'truncate-enabled',
  'truncate-max-batch-size',
  'truncate-max-event-size',
  'version',
]
const logFlagSuffixes = ['compress', 'format', 'maxage', 'maxbackup', 'maxsize', 'path']

export const auditFlags: readonly string[] = [
  'audit-policy-file',
  ...[...backendFlagSuffixes, ...logFlagSuffixes].map((name) => `audit-log-${name}`),
  ...[...backendFlagSuffixes, 'config-file', 'initial-backoff'].map((name) => `audit-webhook-${name}`),
]

const mebibyte = 2 ** 20
const webhookTimeoutMs = 30_000

/** Throws for invalid flag values. It reads no file, and ignores the mode and format of a backend that is off. */
export function checkAuditFlags(flags: Flags): void {
  const isOn = { log: flags.string('audit-log-path') !== '', webhook: flags.string('audit-webhook-config-file') !== '' }
  for (const name of ['log', 'webhook'] as const) {
    const version = flags.string(`audit-${name}-version`)
    if (version !== 'audit.k8s.io/v1')
      throw new FlagError(`--audit-${name}-version: unknown version ${version}`, 'Specify audit.k8s.io/v1.')
    const mode = flags.string(`audit-${name}-mode`)
    if (isOn[name] && !['batch', 'blocking', 'blocking-strict'].includes(mode))
      throw new FlagError(`invalid audit ${name} mode ${mode}, allowed modes are "batch,blocking,blocking-strict"`)
  }
  const format = flags.string('audit-log-format')
  if (isOn.log && format !== 'json' && format !== 'legacy')
    throw new FlagError(`invalid audit log format ${format}, allowed formats are "legacy,json"`)
}

/** Returns undefined, which disables auditing, if there is no policy or no backend. */
export function auditOptions(flags: Flags, deps: HostedDeps, metrics: Metrics): AuditOptions | undefined {
  const policy = readFlagFile(flags, 'audit-policy-file', deps.resolvePath)
  const errors = metrics.counter('apiserver_audit_error_total', 'Number of audit events that could not be recorded.', ['plugin'])
  const lost = (plugin: string) => (count: number, why: string) => {
    errors.inc([plugin], count)
    deps.logger.error('Failed to record audit events', { plugin, count, why })
  }
  checkAuditFlags(flags)
  const sinks = [
    ...(flags.string('audit-log-path') ? [logSink(flags, deps, lost('log'))] : []),
    ...(flags.string('audit-webhook-config-file') ? [webhookSink(flags, deps, lost('webhook'))] : []),
  ]
  if (policy === undefined) {
    if (sinks.length > 0)
      deps.logger.warn(
        warning('No audit policy file provided, no events will be recorded for log or webhook backend', { sameAs: 'Kubernetes' }),
      )
    return undefined
  }
  return sinks.length === 0
    ? undefined
    : { policy: readAuditPolicy(policy, `--audit-policy-file ${flags.string('audit-policy-file')}`), sinks }
}

type Lost = AuditBackend['lost']

function logSink(flags: Flags, deps: HostedDeps, lost: Lost): AuditSink {
  const path = flags.string('audit-log-path')
  const format = flags.string('audit-log-format')
  const lineOf = format === 'json' ? (event: AuditEvent) => stringifyJson(event) : legacyLine
  const { clock } = deps
  const file =
    path === '-'
      ? undefined
      : openLogFile({
          path: deps.resolvePath(path),
          clock,
          compress: flags.bool('audit-log-compress'),
          maxBytes: (flags.int('audit-log-maxsize') || 100) * mebibyte,
          maxBackups: flags.int('audit-log-maxbackup'),
          maxAgeMs: flags.int('audit-log-maxage') * dayMs,
        })
  const append = logAppender({ file, lineOf, print: deps.output, logger: deps.logger })
  const send = async (events: readonly AuditEvent[]) => append(events)
  return sinkOf('log', flags, deps, { lost, append, send, close: async () => file?.close() })
}

function webhookSink(flags: Flags, deps: HostedDeps, lost: Lost): AuditSink {
  const { clock, resolvePath, route } = deps
  const remote = remoteOf({
    file: flags.string('audit-webhook-config-file'),
    timeoutMs: webhookTimeoutMs,
    clock,
    resolvePath,
    call: webhookCaller(route),
  })
  const send = webhookSender(remote, clock, flags.durationMs('audit-webhook-initial-backoff'))
  return sinkOf('webhook', flags, deps, { lost, send })
}

interface Backend extends AuditBackend {
  close?(): Promise<void>
}

function sinkOf(name: 'log' | 'webhook', flags: Flags, { clock }: HostedDeps, { lost, send, append, close }: Backend): AuditSink {
  const flag = (of: string) => `audit-${name}-${of}`
  const mode = flags.string(flag('mode'))
  const sink =
    mode === 'batch' ? batched(name, flags, clock, { lost, send }) : blockingSink(mode === 'blocking-strict', { lost, send, append })
  const whole: AuditSink = {
    write: (events) => sink.write(events),
    async close() {
      await sink.close()
      await close?.()
    },
  }
  return flags.bool(flag('truncate-enabled')) ? truncated(whole, flags.int(flag('truncate-max-event-size')), lost) : whole
}

function batched(name: string, flags: Flags, clock: Clock, { lost, send }: Pick<Backend, 'lost' | 'send'>): AuditSink {
  const flag = (of: string) => `audit-${name}-batch-${of}`
  const throttle = { qps: Number(flags.string(flag('throttle-qps'))), burst: flags.int(flag('throttle-burst')) }
  return batchSink({
    clock,
    dropped: lost,
    send,
    bufferSize: flags.int(flag('buffer-size')),
    maxBatchSize: flags.int(flag('max-size')),
    maxWaitMs: flags.durationMs(flag('max-wait')),
    ...(flags.bool(flag('throttle-enable')) ? { throttle } : {}),
  })
}
