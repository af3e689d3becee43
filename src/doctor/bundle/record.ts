/** Records what the doctor reads, and makes a bundle of it. The run itself gets the data as it is, and reports what it would without a bundle. */
import { messageOf, QuorateError } from '../../base/errors.js'
import { ConnectionError } from '../../client/client.js'
import type { Diagnosis } from '../verdict/diagnose.js'
import { analyzeHosts, type DoctorTarget, type ExamineOptions, examineUnredacted } from '../run/doctor.js'
import { type HostView, isFailedRead } from '../host/view.js'
import { pingPath } from '../reads/reader.js'
import { redactedReport } from '../redaction/report.js'
import { type Bundle, bundleKind, bundleVersion, callKey, type Outcome, recordedFunction, sampleScript, type ViewFacts } from './format.js'
import { redactRun } from './redact-calls.js'
import { replayCalls } from './replay.js'
import { clientOver, replyOf, requestKey } from './replies.js'
import { gapsOf } from './verify.js'

/** Diagnoses a cluster, or only hosts, and returns what it has read without credentials. `name` is the name in the report. */
export async function collectBundle(
  name: string,
  source: DoctorTarget | Pick<DoctorTarget, 'machines'>,
  options: ExamineOptions,
): Promise<{ readonly diagnosis: Diagnosis; readonly bundle: Bundle }> {
  const recorder = new Recorder()
  const machines = recordedMachines(source.machines, recorder)
  const cluster = 'client' in source ? { ...recordedApi(source, recorder), machines } : undefined
  const live = await (cluster ? examineUnredacted(cluster, options) : analyzeHosts(machines, options))
  const { diagnosis, roots, api } = live
  const redacted = redactRun({
    server: cluster?.access.server,
    machines: machineFacts(source.machines),
    calls: recorder.outcomes,
    objects: api?.objectsRead() ?? [],
    secrets: api?.secretsRead() ?? [],
    roots,
  })
  const { nowMs, namespace, target, isComplete } = options
  const isSelected = Boolean(target?.kubeconfig ?? target?.context)
  const run = { nowMs, name, server: redacted.server, namespace, isSelected, isComplete, machines: redacted.machines }
  const gaps = await gapsOf(live, redacted, (gaps) => replayCalls({ ...run, gaps }, redacted.outcomeOf))
  return {
    diagnosis: redactedReport(diagnosis, api),
    bundle: { kind: bundleKind, version: bundleVersion, ...run, verdict: diagnosis.verdict, gaps, calls: redacted.calls },
  }
}

function recordedApi({ access, client }: DoctorTarget, recorder: Recorder): Omit<DoctorTarget, 'machines'> {
  return {
    access,
    client: clientOver((request) => {
      const read = async () => replyOf(request, await client.raw(request))
      // Never record a ping, because an earlier response must not stand in for it.
      return request.path === pingPath ? read() : recorder.record(requestKey(request), read)
    }),
    examineAccess: (examine) => recorder.record(callKey('access'), examine),
  }
}

function recordedMachines({ hosts, ...shared }: DoctorTarget['machines'], recorder: Recorder): DoctorTarget['machines'] {
  const recorded = (name: string, read: Read): Read => {
    return (...args) => recorder.record(callKey(name, ...args), () => read(...args))
  }
  return {
    ...shared,
    ...Object.fromEntries(Object.entries(shared).flatMap(([name, part]) => (isRead(part) ? [[name, recorded(name, part)]] : []))),
    hosts: hosts.map((host) => (host.view ? { ...host, view: recordedView(host.node, host.view, recorder) } : host)),
  }
}

function machineFacts({ hosts, ...shared }: DoctorTarget['machines']): Bundle['machines'] {
  return {
    ...Object.fromEntries(Object.entries(shared).map(([name, part]) => [name, isRead(part) ? recordedFunction : part])),
    hosts: hosts.map((host) => ({ ...host, view: host.view && factsOf(host.view) })),
  }
}

type Read = (...args: readonly unknown[]) => Promise<unknown>
const isRead = (part: unknown): part is Read => typeof part === 'function'

/** Performs each read once, and keeps its outcome. A read that got no response can be repeated. */
class Recorder {
  readonly outcomes = new Map<string, Outcome>()
  readonly #reads = new Map<string, Promise<unknown>>()

  record<T>(key: string, read: () => Promise<T>): Promise<T> {
    const result = this.#reads.get(key) ?? this.#perform(key, read)
    this.#reads.set(key, result)
    return result as Promise<T>
  }

  async #perform(key: string, read: () => Promise<unknown>): Promise<unknown> {
    try {
      const value = await read()
      this.outcomes.set(key, { value })
      return value
    } catch (error) {
      const code = error instanceof ConnectionError ? 'ConnectionError' : error instanceof QuorateError ? error.code : ''
      this.outcomes.set(key, { error: { code, message: messageOf(error), ...(isFailedRead(error) ? { isFailedRead: true } : {}) } })
      if (error instanceof ConnectionError) this.#reads.delete(key)
      throw error
    }
  }
}

const factsOf = (view: HostView): ViewFacts => ({ canRun: view.canRun, root: view.shown('/'), sample: view.command(sampleScript) })

function recordedView(node: string, view: HostView, recorder: Recorder): HostView {
  return {
    ...view,
    file: (path) => recorder.record(callKey('file', node, path), () => view.file(path)),
    list: (path) => recorder.record(callKey('list', node, path), () => view.list(path)),
    run: (argv) => recorder.record(callKey('run', node, ...argv), () => view.run(argv)),
  }
}
