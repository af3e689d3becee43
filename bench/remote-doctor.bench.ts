/** `quorate doctor` on upstream's API server with 500 workloads and 300 CRDs, on loopback and over a slow link. PODS scales both counts. */
import { deepStrictEqual } from 'node:assert'
import type { Client } from '../src/client/client.js'
import { httpsTransport } from '../src/client/https/transport.js'
import { restClient } from '../src/client/rest-client.js'
import { retryingTransport } from '../src/client/retrying-transport.js'
import type { Diagnosis } from '../src/doctor/verdict/diagnose.js'
import { subjectText } from '../src/doctor/objects/subject.js'
import { adminToken } from '../test/support/kubernetes/control-plane.js'
import { type LinkShape, openSlowLink } from '../test/support/network/slow-link.js'
import { upstreamApi } from './commands.js'
import { clock, figure, secondsSince, until } from './processes.js'
import { type App, appsOf } from './remote-doctor/apps.js'
import { type LogServer, serveLogs } from './remote-doctor/log-server.js'
import { customFailure, populate, replicas } from './remote-doctor/objects.js'
import { type DoctorRun, runDoctor } from './remote-doctor/run-doctor.js'
import { check, skip } from './requirements.js'
import { record } from './results/record.js'
import { withServedApi } from './served-api.js'
import { setting } from './settings.js'

const kindsPerWorkload = 300 / 500
/** On loopback, the proxy only counts the bytes. */
const links: Readonly<Record<string, LinkShape>> = {
  loopback: { roundTripMs: 0, bitsPerSecond: Number.POSITIVE_INFINITY },
  '100 ms, 8 Mbit/s': { roundTripMs: 100, bitsPerSecond: 8_000_000 },
}

interface Target {
  readonly url: string
  readonly client: Client
  readonly logs: LogServer
}

interface Round extends DoctorRun {
  readonly requests: number
  readonly megabytes: number
  readonly logsRead: number
}

const rows = [
  { key: 'seconds', name: 'time', unit: 's', limit: 60 },
  { key: 'peakMiB', name: 'peak memory', unit: 'MiB', limit: 300 },
  { key: 'requests', name: 'API reads', unit: 'requests' },
  { key: 'megabytes', name: 'downloaded', unit: 'MB' },
  { key: 'logsRead', name: 'logs read', unit: 'workloads' },
] as const

/** Returns the number of read requests that the API server has handled, including the few that it sends to itself. */
async function readCount(client: Client): Promise<number> {
  const { body } = await client.raw({ method: 'GET', path: '/metrics' })
  const series = new TextDecoder().decode(body).matchAll(/^apiserver_request_total\{.*verb="(?:GET|LIST|CONNECT)".*\} (\S+)$/gm)
  return [...series].reduce((sum, [, count]) => sum + Number(count), 0)
}

async function measure({ url, client, logs }: Target, shape: LinkShape): Promise<Round> {
  const before = await readCount(client)
  logs.read.clear()
  const link = await openSlowLink(Number(new URL(url).port), shape)
  const run = await runDoctor(`https://127.0.0.1:${link.port}`).finally(() => link.close())
  return { ...run, requests: (await readCount(client)) - before, megabytes: link.downloadedBytes() / 1e6, logsRead: logs.read.size }
}

function report(link: string, rounds: readonly Round[]): void {
  for (const row of rows) {
    const values = rounds.map((round) => round[row.key])
    const worst = [`${link}: ${row.name}`, Math.max(...values), row.unit] as const
    if ('limit' in row) check(...worst, 'at most', row.limit)
    else figure(...worst)
    record(row.name, values, row.unit, link, 'limit' in row ? `at most ${row.limit}` : undefined)
  }
}

/** Returns the parts of a diagnosis that must not depend on the link. It masks the numbers in sentences, because ages and counts grow. */
function findingsOf({ verdict, causes, notChecked }: Diagnosis): readonly string[] {
  const masked = (text: string): string => text.replace(/\d[\d.hms]*/g, 'N')
  return [
    verdict,
    ...causes.map((each) => `${each.check} (${each.about.map(subjectText).join(', ')}): ${masked(each.cause)}`),
    ...notChecked.map((each) => `not checked: ${each.check}: ${masked(each.why)}`).sort(),
  ]
}

function missedFaults({ causes }: Diagnosis, apps: readonly App[]): readonly string[] {
  const texts = causes.filter(({ isRisk }) => !isRisk).flatMap(({ cause, evidence }) => [cause, ...evidence])
  return [customFailure, ...apps.flatMap(({ fault }) => fault?.clue ?? [])].filter((clue) => !texts.some((text) => text.includes(clue)))
}

async function compareLinks(target: Target, apps: readonly App[]): Promise<void> {
  const diagnoses: Diagnosis[] = []
  for (const [name, shape] of Object.entries(links)) {
    const rounds: Round[] = []
    while (rounds.length < setting('ROUNDS', 3)) rounds.push(await measure(target, shape))
    report(name, rounds)
    diagnoses.push(...rounds.map(({ diagnosis }) => diagnosis))
  }
  const first = diagnoses[0] as Diagnosis
  console.log(
    [`Verdict: ${first.verdict}`, ...first.causes.map(({ cause }) => cause), ...first.notChecked.map(({ why }) => why)].join('\n- '),
  )
  for (const diagnosis of diagnoses) deepStrictEqual(findingsOf(diagnosis), findingsOf(first))
  const missed = new Set(diagnoses.flatMap((diagnosis) => missedFaults(diagnosis, apps)))
  if (missed.size > 0) throw new Error(`the doctor missed planted faults: no failure mentions ${[...missed].join(', ')}`)
}

async function run(url: string, apps: readonly App[]): Promise<void> {
  const transport = httpsTransport({ url, tls: { insecureSkipVerify: true }, token: () => adminToken, clock, mayBeSlow: true })
  // Upstream responds with 503 and Retry-After while it replaces the handler of a CRD whose status has changed.
  const client = restClient(retryingTransport(transport, { clock }))
  const logs = await serveLogs(apps)
  try {
    const startedAtMs = clock.monotonic()
    const kinds = Math.round(apps.length * kindsPerWorkload)
    await populate(client, apps, kinds, logs.port)
    await until('no object is too young to check', 300_000, async () => (await runDoctor(url)).diagnosis.tooYoung.length === 0, 10_000)
    figure(`set-up of ${apps.length} workloads and ${kinds} CRDs`, secondsSince(startedAtMs), 's')
    await compareLinks({ url, client, logs }, apps)
  } finally {
    logs.close()
    await client.close()
  }
}

async function main(): Promise<void> {
  const apps = appsOf(Math.ceil(setting('PODS', 1_000) / replicas))
  const upstream = upstreamApi()
  if (upstream) await withServedApi(({ url }) => run(url, apps), upstream)
  else skip("this benchmark needs upstream's API server")
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
