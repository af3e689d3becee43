/** --audit-*: the policy, and the two places that its events go to. */
import { stringifyJson } from '../../api/codec/exact-json.js'
import type { AuditOptions } from '../../apiserver/audit/auditor.js'
import { openLogFile } from '../../apiserver/audit/backends/log-file.js'
import { batchSink } from '../../apiserver/audit/batch.js'
import { type AuditEvent, type AuditSink, legacyLine } from '../../apiserver/audit/event.js'
import { readAuditPolicy } from '../../apiserver/audit/policy.js'
import { truncated } from '../../apiserver/audit/truncate.js'
import { webhookCaller } from '../../apiserver/webhooks/webhook-caller.js'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Metrics } from '../../base/metrics.js'
import { FlagError, type Flags } from '../../node/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { readFlagFile } from '../../node/flags/flag-files.js'
import { remoteOf } from './remote.js'

const ofBoth = [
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
const ofLog = ['compress', 'format', 'maxage', 'maxbackup', 'maxsize', 'path']

export const auditFlags: readonly string[] = [
  'audit-policy-file',
  ...[...ofBoth, ...ofLog].map((name) => `audit-log-${name}`),
  ...[...ofBoth, 'config-file', 'initial-backoff'].map((name) => `audit-webhook-${name}`),
]

const mebibyte = 2 ** 20
const dayMs = 24 * 3600_000
const webhookTimeoutMs = 30_000
/** Tries of a batch, each after half as long again as the one before. */
const webhookTriesMax = 5

/** undefined without a policy or without a place for events: then requests are not looked at. */
export function auditOptions(flags: Flags, deps: HostedDeps, metrics: Metrics): AuditOptions | undefined {
  const policy = readFlagFile(flags, 'audit-policy-file', deps.resolvePath)
  const errors = metrics.counter('apiserver_audit_error_total', 'Audit events that were lost.', ['plugin'])
  const lost = (plugin: string) => (count: number, why: string) => {
    errors.inc([plugin], count)
    deps.logger.error('Audit events were lost', { plugin, count, why })
  }
  for (const name of ['log', 'webhook']) {
    const version = flags.string(`audit-${name}-version`)
    if (version !== 'audit.k8s.io/v1') throw new FlagError(`--audit-${name}-version: ${version} is not served; use audit.k8s.io/v1`)
  }
  const sinks = [
    ...(flags.string('audit-log-path') ? [logSink(flags, deps, lost('log'))] : []),
    ...(flags.string('audit-webhook-config-file') ? [webhookSink(flags, deps, lost('webhook'))] : []),
  ]
  if (policy === undefined) {
    if (sinks.length > 0) deps.logger.warn('No audit policy file provided, no events will be recorded for log or webhook backend')
    return undefined
  }
  return sinks.length === 0
    ? undefined
    : { policy: readAuditPolicy(policy, `--audit-policy-file ${flags.string('audit-policy-file')}`), sinks }
}

type Lost = (count: number, why: string) => void

function logSink(flags: Flags, deps: HostedDeps, lost: Lost): AuditSink {
  const path = flags.string('audit-log-path')
  const format = flags.string('audit-log-format')
  if (format !== 'json' && format !== 'legacy') throw new FlagError(`invalid audit log format ${format}, allowed formats are "legacy,json"`)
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
  const print = deps.output ?? printToStdout
  let dropped = 0
  const append = (events: readonly AuditEvent[]): void => {
    const lines = events.map(lineOf)
    try {
      if (file) file.append(`${lines.join('\n')}\n`)
      else if (!lines.every((line) => print(line))) throw new Error('the output of the API server cannot be written')
    } catch (error) {
      dropped += events.length
      throw error
    }
    if (dropped > 0) deps.logger.warn('The audit log can be written again', { dropped })
    dropped = 0
  }
  const send = async (events: readonly AuditEvent[]) => append(events)
  return sinkOf('log', flags, deps, { lost, append, send, close: async () => file?.close() })
}

function printToStdout(line: string): boolean {
  process.stdout.write(`${line}\n`)
  return true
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
  const send = async (items: readonly AuditEvent[]) => {
    const body = stringifyJson({ kind: 'EventList', apiVersion: 'audit.k8s.io/v1', metadata: {}, items })
    let waitMs = flags.durationMs('audit-webhook-initial-backoff')
    for (let tries = 1; ; tries++) {
      try {
        return void (await remote(body))
      } catch (error) {
        if (tries >= webhookTriesMax) throw error
        await clock.sleep(waitMs)
        waitMs *= 1.5
      }
    }
  }
  return sinkOf('webhook', flags, deps, { lost, send })
}

interface Backend {
  readonly lost: Lost
  send(events: readonly AuditEvent[]): Promise<void>
  /** Before the answer goes out, where that can be done. */
  append?(events: readonly AuditEvent[]): void
  close?(): Promise<void>
}

function sinkOf(name: 'log' | 'webhook', flags: Flags, { clock }: HostedDeps, { lost, send, append, close }: Backend): AuditSink {
  const flag = (of: string) => `audit-${name}-${of}`
  const mode = flags.string(flag('mode'))
  if (!['batch', 'blocking', 'blocking-strict'].includes(mode))
    throw new FlagError(`invalid audit ${name} mode ${mode}, allowed modes are "batch,blocking,blocking-strict"`)
  const sink = mode === 'batch' ? batched(name, flags, clock, { lost, send }) : blocking(mode === 'blocking-strict', { lost, send, append })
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

/** Requests wait until their events are kept; `strict`: one that is not kept fails its request. */
function blocking(strict: boolean, { lost, send, append }: Pick<Backend, 'lost' | 'send' | 'append'>): AuditSink {
  const failed = (count: number, error: unknown) => {
    lost(count, messageOf(error))
    return !strict
  }
  return {
    write(events) {
      if (!append)
        return send(events).then(
          () => true,
          (error: unknown) => failed(events.length, error),
        )
      try {
        append(events)
        return true
      } catch (error) {
        return failed(events.length, error)
      }
    },
    close: () => Promise.resolve(),
  }
}
