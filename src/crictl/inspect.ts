/** The commands that describe one object or the runtime: `inspect`, `inspectp`, `inspecti`, `info` and `version`. */
import { type Command, Option } from 'commander'
import { escapeLine } from '../base/terminal-text.js'
import { withExamples } from '../component-base/help-examples.js'
import type { CriClient } from '../kubelet/runtimes/cri/api/client.js'
import { containerJson, imageJson, podJson, printJson } from './format.js'
import { findContainer, findImage, findPod, withRuntime } from './runtime.js'

export function addInspections(crictl: Command): void {
  const inspections = [
    ['inspect', 'container', '3e025dd50a72d', describeContainer],
    ['inspectp', 'pod sandbox', '926f1b5a1d33a', describePod],
    ['inspecti', 'image', 'busybox:1.36', describeImage],
  ] as const
  for (const [name, kind, example, describe] of inspections) {
    const command: Command = crictl
      .command(name)
      .description(`Print the status of one or more ${kind === 'pod sandbox' ? 'pod sandboxes' : `${kind}s`} as JSON`)
      .argument('<id...>', kind === 'image' ? 'Names, IDs or ID prefixes' : 'IDs or ID prefixes')
      .addOption(jsonOption())
      .action((ids: string[]) =>
        withRuntime(command, async (client) => {
          const all = await Promise.all(ids.map((id) => describe(client, id)))
          printJson(all.length === 1 ? all[0] : all)
        }),
      )
    withExamples(command, [[`quorate crictl ${name} ${example}`, `Print the status of one ${kind}`]])
  }
  const info: Command = crictl
    .command('info')
    .description("Print the runtime's conditions and configuration as JSON")
    .addOption(jsonOption())
    .action(() => withRuntime(info, printInfo))
  withExamples(info, [['quorate crictl info', 'Check whether the runtime and its network are ready']])
  const version: Command = crictl
    .command('version')
    .description("Print the runtime's name and version")
    .action(() => withRuntime(version, printVersion))
  withExamples(version, [['quorate crictl version', 'Check that the runtime responds']])
}

function jsonOption(): Option {
  return new Option('-o, --output <format>', 'Output format').choices(['json']).default('json')
}

async function describeContainer(client: CriClient, prefix: string): Promise<object> {
  const { status, info } = await client.inspectContainer((await findContainer(client, prefix)).id)
  const times = { createdAt: timeText(status.createdAt), startedAt: timeText(status.startedAt), finishedAt: timeText(status.finishedAt) }
  return { status: { exitCode: 0, reason: '', message: '', ...containerJson(status), ...times }, ...parsed(info) }
}

async function describePod(client: CriClient, prefix: string): Promise<object> {
  const { status, info } = await client.inspectPodSandbox((await findPod(client, prefix)).id)
  return { status: { ...podJson(status), createdAt: timeText(status.createdAt) }, ...parsed(info) }
}

async function describeImage(client: CriClient, reference: string): Promise<object> {
  return { status: imageJson(await findImage(client, reference)) }
}

async function printInfo(client: CriClient): Promise<void> {
  const [{ conditions, ...features }, info] = await Promise.all([client.status(), client.statusInfo()])
  const complete = conditions.map(({ type, status = false, reason = '', message = '' }) => ({ type, status, reason, message }))
  printJson({ status: { conditions: complete }, ...features, ...parsed(info) })
}

async function printVersion(client: CriClient): Promise<void> {
  const { version, runtimeName, runtimeVersion, runtimeApiVersion } = await client.versionInfo()
  const fields = { Version: version, RuntimeName: runtimeName, RuntimeVersion: runtimeVersion, RuntimeApiVersion: runtimeApiVersion }
  for (const [name, value = ''] of Object.entries(fields)) console.log(`${name}:  ${escapeLine(value)}`)
}

/** crictl prints Go's zero time for an event that has not happened. */
function timeText(ns: number | undefined): string {
  return ns ? new Date(ns / 1e6).toISOString() : '0001-01-01T00:00:00Z'
}

/** The CRI asks for JSON values, but containerd also sends plain text. */
function parsed(info: Readonly<Record<string, string>>): Record<string, unknown> {
  const parse = (text: string): unknown => {
    try {
      return JSON.parse(text)
    } catch {
      return text
    }
  }
  return Object.fromEntries(Object.entries(info).map(([key, text]) => [key, parse(text)]))
}
