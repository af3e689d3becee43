/**
 * Diagnoses a bundle without a cluster. The author of the file is not trusted: checks quote its values as they quote a cluster's, and a
 * command that the file contains is suggested only if it has one of the forms that the doctor writes.
 */
import { posix, win32 } from 'node:path'
import { messageOf, QuorateError } from '../../base/errors.js'
import { quotedWord, sh } from '../../base/shell-word.js'
import { ConnectionError } from '../../client/client.js'
import type { Found } from '../findings/check.js'
import type { Analysis, Diagnosis } from '../verdict/diagnose.js'
import type { Examination } from '../findings/examination.js'
import { analyzeHosts, type DoctorTarget, examineUnredacted } from '../run/doctor.js'
import { withSudo } from '../checks/scripts.js'
import { failedRead, type HostView, unreadable } from '../host/view.js'
import { type Command, commandText } from '../objects/kubectl.js'
import { notRecordedStatus } from '../reads/out-of-reach.js'
import { type Bundle, callKey, invalid, type Outcome, recordedFunction, sampleScript, type ViewFacts } from './format.js'
import type { Reply } from '../reads/reply.js'
import { placeholderIndex } from '../allowlist/placeholders.js'
import { clientOver, requestKey } from './replies.js'
import { isWithheld, withGaps } from './verify.js'

const commandsOmitted = 'The commands need redacted values, so run the doctor on the cluster to get them.'
const knownCommand = /^quorate (?:start|up|kubeconfig|build-node-image)(?: (?:-c|--merge|--driver|--variant|\w[\w.-]*))+$/
const knownWrapper = /^(?:quorate ssh \w[\w.-]*(?: -c \w[\w.-]*)? -- |ssh (?:-t )?\w[\w.@:-]* )$/

/** `path` names the bundle in errors. Throws QuorateError BundleInvalid if its contents make no sense. */
export async function diagnoseBundle(bundle: Bundle, path: string): Promise<Diagnosis> {
  const { calls, gaps = [], verdict: recorded = 'healthy' } = bundle
  let lacksReads = false
  const outcomeOf: OutcomeOf = (key) => {
    lacksReads ||= calls[key] === undefined
    return calls[key]
  }
  try {
    const diagnosis = withGaps((await replayCalls(bundle, outcomeOf)).diagnosis, gaps)
    // The check that found the recorded failure may be one that now lacks a read.
    const mayHideFailure = lacksReads && recorded !== 'healthy' && diagnosis.verdict === 'healthy'
    return mayHideFailure ? { ...diagnosis, verdict: 'inconclusive' } : diagnosis
  } catch (error) {
    throw invalid(path, `is damaged: ${messageOf(error)}`)
  }
}

type Run = Omit<Bundle, 'kind' | 'version' | 'calls'>
type OutcomeOf = (key: string) => Outcome | undefined

/** Runs the checks on recorded reads. It leaves out the findings that `gaps` withholds. */
export async function replayCalls(run: Run, outcomeOf: OutcomeOf): Promise<Analysis> {
  const { nowMs, namespace, name, isSelected, isComplete, server, gaps = [] } = run
  // A kubeconfig can run programs, so a bundle may choose a context but never a file.
  const target = isSelected ? { context: name } : {}
  const review = (found: readonly Found[]) => found.filter((finding) => !isWithheld(finding, gaps)).map(withoutRedactedCommands)
  const options = { nowMs, target, review, isComplete, namespace }
  const play: Play = async <T>(key: string) => resultOf(key, outcomeOf(key)) as T
  const machines = machinesOf(run, play)
  if (server === undefined) return analyzeHosts(machines, options)
  const recorded: DoctorTarget = {
    access: { server, insecureSkipVerify: false, headers: {} },
    client: clientOver(async (request) => (outcomeOf(requestKey(request)) ? play(requestKey(request)) : notRecorded)),
    examineAccess: async () => withKnownCommands(await play<Examination>(callKey('access'))),
    machines,
  }
  return examineUnredacted(recorded, options)
}

/** Removes the commands that would write a placeholder into the cluster, for example as the value of a label. */
function withoutRedactedCommands(finding: Found): Found {
  const isRedacted = (commands: readonly Command[] = []): boolean => commands.some((each) => placeholderIndex(commandText(each)) >= 0)
  const kept = isRedacted(finding.rollback) ? { ...finding, rollback: [] } : finding
  if (!isRedacted(finding.commands)) return kept
  return { ...kept, commands: [], remedy: `${finding.remedy} ${commandsOmitted}` }
}

type Play = <T>(key: string) => Promise<T>

/** Returns the value of a recorded read, or throws its error. */
function resultOf(key: string, outcome: Outcome | undefined): unknown {
  if (!outcome) throw unreadable(`the bundle does not contain ${key}`)
  if (!outcome.error) return outcome.value
  const { code, message } = outcome.error
  if (outcome.error.isFailedRead) throw failedRead(message)
  throw code === 'ConnectionError' ? new ConnectionError(message) : new QuorateError(code, message)
}

function machinesOf({ machines }: Run, play: Play): DoctorTarget['machines'] {
  const parts = Object.entries(machines).map(([name, part]) => [
    name,
    part === recordedFunction ? (...args: readonly unknown[]) => play(callKey(name, ...args)) : withKnownCommands(part),
  ])
  const { hosts, ...shared } = Object.fromEntries(parts) as DoctorTarget['machines']
  return {
    ...shared,
    hosts: hosts.map((host) => (host.view ? { ...host, view: replayedView(host.node, host.view as unknown as ViewFacts, play) } : host)),
  }
}

/** A later release may read more than the one that collected the bundle. The checks that need such a read are listed as not checked. */
const notRecorded: Reply = { status: notRecordedStatus.code, json: notRecordedStatus }

function withKnownCommands<T>(data: T): T {
  const isKnown = (command: unknown) => typeof command === 'string' && knownCommand.test(command)
  return JSON.parse(JSON.stringify(data), (key, value: unknown) => {
    if (key === 'commands' || key === 'retry' || key === 'rollback') return [value].flat().filter(isKnown)
    return /command$/i.test(key) && !isKnown(value) ? 'quorate status' : value
  }) as T
}

/** Returns the view of a host that serves its recorded reads. */
export function replayedView(node: string, { canRun, root, sample }: ViewFacts, play: Play): HostView {
  const asUser = sample.includes(withSudo(sampleScript)) ? withSudo : (script: string) => script
  const isLocal = sample === asUser(sampleScript)
  const recorded = sample.slice(0, -quotedWord(asUser(sampleScript)).length)
  const wrapper = knownWrapper.test(recorded) ? recorded : sh`ssh ${node} `
  return {
    canRun,
    file: (path) => play(callKey('file', node, path)),
    list: (path) => play(callKey('list', node, path)),
    run: (argv) => play(callKey('run', node, ...argv)),
    shown: (path) => pathUnder(root, path),
    command: (script) => (isLocal ? asUser(script) : wrapper + quotedWord(asUser(script))),
  }
}

/** Returns a node's path as the machine that recorded the bundle writes it. No root can make the result look like a flag. */
function pathUnder(root: string, path: string): string {
  if (/^[a-z]:\\/i.test(root)) return win32.join(root, path)
  return root === '/' ? path : posix.join('/', root, path)
}
