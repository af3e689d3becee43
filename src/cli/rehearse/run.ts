/** Runs `quorate rehearse`: reads its inputs, writes its files, prints the report and sets the exit code. */
import type { UnknownObject } from '../../api/object.js'
import type { Rehearsal } from '../../availability/rehearsal.js'
import { counted } from '../../base/counted.js'
import { setLostOutputCode } from '../../base/node/command-output.js'
import { escapeLine } from '../../base/terminal-text.js'
import { withAssumedNodes } from '../../copy/assumed-nodes.js'
import { withAssumedStorage } from '../../copy/assumed-storage.js'
import type { ClusterCopy } from '../../copy/copy.js'
import { readChanges } from '../../copy/read/files.js'
import { VersionFactFinder } from '../../copy/read/versions/finder.js'
import type { LocalContext } from '../../local/context.js'
import { prepareFixDirectory, writeFixes } from '../../rehearse/fixes/write.js'
import { acceptingBaseline } from '../../rehearse/gate/accept.js'
import { readBaseline, readBaselineToReplace, writeBaseline } from '../../rehearse/gate/baseline-file.js'
import { type BaselineEntry, evaluate, exitCodeOf, omitsEverything, type Policy, passesAnything } from '../../rehearse/gate/evaluate.js'
import { confirmSentLane } from '../../rehearse/lanes.js'
import { rehearse } from '../../rehearse/rehearse.js'
import { reportJson } from '../../rehearse/report/json.js'
import { reportJunit } from '../../rehearse/report/junit.js'
import { reportMarkdown } from '../../rehearse/report/markdown.js'
import { reportText } from '../../rehearse/report/text.js'
import { resolveFrom } from '../from-flag.js'
import { localContext } from '../local/context.js'
import { withStatusLine } from '../local/status-line.js'
import { inOwnProcess, serveSharedWork } from '../own-process.js'
import { readCopy } from '../read-copy.js'
import { checkFlags, type RehearseFlags } from './flags.js'
import { withLiveFailures } from './live-failures.js'
import { confirmElsewhere } from './second-process.js'

type OnProgress = (text: string) => void

interface Played {
  readonly rehearsal: Rehearsal
  readonly policy: Policy
}

const reports = { text: reportText, json: reportJson, markdown: reportMarkdown, junit: reportJunit }

export async function runRehearse(given: RehearseFlags): Promise<void> {
  await serveSharedWork(confirmSentLane)
  // Code 1 is a verdict on the cluster, so no error may exit with it.
  process.exitCode = 2
  setLostOutputCode(2)
  checkFlags(given)
  const context = localContext()
  const flags = await resolveFrom(context, given, { clusterFlags: ['kubeconfig'] })
  const { from, apply = [], baseline = [] } = flags
  const work = (onProgress: OnProgress): Promise<Played> => play(context, flags, onProgress)
  // The credential plugin of a live cluster may need this process's terminal.
  const { rehearsal, policy } = await withStatusLine(context.clock, process.stderr, 'Reading the cluster', (onProgress) =>
    from ? inOwnProcess(from.concat(apply, baseline), work, onProgress) : work(onProgress),
  )
  const written = flags.writeBaseline ? saveBaseline(flags.writeBaseline, rehearsal, policy) : undefined
  const evaluation = evaluate(rehearsal, { ...policy, baseline: policy.baseline ?? written })
  if (flags.writeFixes) await saveFixes(flags.writeFixes, rehearsal)
  process.exitCode = exitCodeOf(evaluation)
  console.log(reports[flags.output ?? 'text'](evaluation, flags.all === true))
}

/** Checks the small files and the outputs first, so that a mistake in one is reported before the long work. */
async function play(context: LocalContext, flags: RehearseFlags, onProgress: OnProgress): Promise<Played> {
  const { failOn, namespace: namespaces = [] } = flags
  const baseline = flags.baseline ? readBaseline(flags.baseline) : undefined
  if (flags.writeBaseline) readBaselineToReplace(flags.writeBaseline)
  const versions = flags.to && new VersionFactFinder(flags.to.minor, namespaces[0])
  const changes = flags.apply ? await readChanges(flags.apply, namespaces[0], versions) : []
  if (flags.writeFixes) prepareFixDirectory(flags.writeFixes)
  const policy = { failOn, baseline, namespaces }
  // A baseline that lacked a risk would fail the next run.
  const writesBaseline = flags.writeBaseline !== undefined
  const options = {
    ...flags,
    namespaces,
    provesFixes: flags.proofs,
    provesAtAnySize: flags.writeFixes !== undefined,
    changes,
    confirmElsewhere,
    couldPass: (firstLook: Rehearsal): boolean => writesBaseline || passesAnything(evaluate(firstLook, policy)),
    onProgress,
  }
  // Awaiting the copy here would keep it in memory for the whole rehearsal.
  const rehearsal = await readSource(context, { ...flags, versions }, changes, onProgress).then((copy) => rehearse(copy, options))
  return { rehearsal, policy }
}

async function readSource(
  context: LocalContext,
  flags: RehearseFlags & { readonly versions: VersionFactFinder | undefined },
  changes: readonly UnknownObject[],
  onProgress: OnProgress,
): Promise<ClusterCopy> {
  const { workers, zones } = flags
  const source = { ...flags, defaultNamespace: flags.namespace?.[0] }
  const copy = await readCopy(context, source, 'quorate-rehearse', onProgress, (...read) => withLiveFailures(context, ...read))
  return workers || zones ? withAssumedNodes(copy, { workers, zones }, changes) : withAssumedStorage(copy, changes)
}

function saveBaseline(path: string, rehearsal: Rehearsal, policy: Policy): BaselineEntry[] | undefined {
  if (rehearsal.omissions.some(omitsEverything)) {
    console.error(escapeLine(`Did not write ${path}, because no workload was rehearsed.`))
    return undefined
  }
  const entries = acceptingBaseline(rehearsal, { ...policy, baseline: [...(policy.baseline ?? []), ...readBaselineToReplace(path)] })
  writeBaseline(path, entries)
  console.error(escapeLine(`Wrote ${counted(entries.length, 'accepted risk')} to ${path}. Review the file, and pass it with --baseline.`))
  return entries
}

async function saveFixes(directory: string, { fixes }: Rehearsal): Promise<void> {
  const paths = await writeFixes(directory, fixes)
  if (fixes.length === 0) console.error(escapeLine(`There is no proven fix to write, so ${paths[0]} lists none.`))
  else for (const path of paths) console.error(escapeLine(`Wrote ${path}`))
}
