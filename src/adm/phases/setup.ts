/**
 * Makes `init` and `join` resumable. Every phase can run twice, so a second run repeats them all. It only needs to know that the files and
 * ports in use are its own, which a record on the host shows from the first change until the command succeeds.
 */
import { createHash } from 'node:crypto'
import { messageOf, QuorateError } from '../../base/errors.js'
import { isRecord } from '../../base/record.js'
import type { NodeRegistration } from '../config/types.js'
import { type LockedHost, withHostLock } from '../machine/host-lock.js'
import type { NodeFiles } from '../machine/node-files.js'
import { readUnfinished, unfinishedSetupPath } from '../machine/unfinished.js'
import type { InitContext } from './init/context.js'
import type { JoinContext } from './join/context.js'

export interface Setup {
  readonly command: 'init' | 'join'
  /** The settings that a second run must repeat. Tokens, certificate keys and timeouts are not among them, because a retry can need new ones. */
  readonly settings: object
}

interface SetupRecord {
  readonly command: string
  /** A digest of each setting by its path. The values can contain secrets. */
  readonly digests: Readonly<Record<string, string>>
}

export const startOver = 'To start over instead, run "quorate reset --force".'

export function initSetup(context: Pick<InitContext, 'init' | 'cluster' | 'endpoint' | 'network' | 'kubelet' | 'kubeProxy'>): Setup {
  const { init, cluster, endpoint, network, kubelet, kubeProxy } = context
  const { localAPIEndpoint } = init
  const nodeRegistration = nodeSettings(init.nodeRegistration)
  return { command: 'init', settings: { ...cluster, nodeRegistration, localAPIEndpoint, endpoint, network, kubelet, kubeProxy } }
}

/** The cluster is not among the settings. The preflight phase identifies it by its CA. */
export function joinSetup({ join }: Pick<JoinContext, 'join'>): Setup {
  const controlPlane = { localAPIEndpoint: join.controlPlane?.localAPIEndpoint }
  return { command: 'join', settings: { nodeRegistration: nodeSettings(join.nodeRegistration), caCertPath: join.caCertPath, controlPlane } }
}

function nodeSettings({ ignorePreflightErrors: _, ...settings }: NodeRegistration): object {
  return settings
}

/** Runs `act` with the host's lock held. Throws QuorateError SetupUnfinished if a different command has not finished on this host. */
export function runSetup<C extends LockedHost>(
  { command, settings }: Setup,
  context: C,
  act: (context: C & { readonly resumes: boolean }) => Promise<void>,
): Promise<void> {
  const { files, dryRun, print } = context
  const record: SetupRecord = { command, digests: Object.fromEntries(digestsOf(settings, [])) }
  return withHostLock(context, async () => {
    const earlier = readUnfinished<SetupRecord>(files, unfinishedSetupPath)
    const resumes = earlier !== undefined
    if (resumes) {
      assertSame(earlier, record)
      print(`[${command}] Resuming the unfinished "quorate ${command}" on this host`)
    }
    if (dryRun) return act({ ...context, resumes })
    try {
      await act({ ...context, resumes, files: recordingFiles(files, record) })
    } catch (error) {
      throw files.exists(unfinishedSetupPath) ? withNextStep(error) : error
    }
    files.remove(unfinishedSetupPath)
  })
}

/** Writes the record before the first other file, so that a command that is rejected early leaves the host unchanged. */
function recordingFiles(files: NodeFiles, record: SetupRecord): NodeFiles {
  return {
    ...files,
    write(...file) {
      if (!files.exists(unfinishedSetupPath)) files.write(unfinishedSetupPath, JSON.stringify(record))
      files.write(...file)
    },
  }
}

function digestsOf(value: unknown, path: readonly string[]): [string, string][] {
  if (value === undefined) return []
  if (isRecord(value)) return Object.entries(value).flatMap(([name, inner]) => digestsOf(inner, [...path, name]))
  return [[path.join('.'), createHash('sha256').update(JSON.stringify(value)).digest('hex')]]
}

function assertSame({ command, digests = {} }: Partial<SetupRecord>, wanted: SetupRecord): void {
  const changed = Object.keys({ ...digests, ...wanted.digests }).filter((path) => digests[path] !== wanted.digests[path])
  if (command === wanted.command && changed.length === 0) return
  const difference = command === wanted.command ? ` with different settings: ${changed.join(', ')}` : ''
  throw new QuorateError('SetupUnfinished', `this host has an unfinished "quorate ${command}"${difference}`, {
    remedy: `To finish it, run that command again with its original settings. ${startOver}`,
  })
}

function withNextStep(error: unknown): unknown {
  const { code, remedy } = error instanceof QuorateError ? error : { code: 'Failed', remedy: undefined }
  if (code === 'SetupUnfinished') return error
  const next = `This host is partially configured. Fix the cause, then run the same command again. ${startOver}`
  return new QuorateError(code, messageOf(error), { cause: error, remedy: remedy ? `${remedy}\n${next}` : next })
}
