/** Diagnoses the logs of real programs, which scripts/record-logs/ has recorded. */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { vocabulary } from '../credentials/vocabulary.js'
import { redactWords } from '../allowlist/words.js'
import { diagnoseObjects, podWith } from '../testdata/fixed-cluster.js'
import { digestOf } from './digest.js'
import { factOf, isFailedCall, isFailedLookup } from './facts.js'

const read = (file) => readFileSync(new URL(`testdata/recorded/${file}`, import.meta.url), 'utf8')
const { recordings } = JSON.parse(read('index.json'))
const linesOf = (file) =>
  read(file)
    .trimEnd()
    .split('\n')
    .map((line) => ({ ms: Date.parse(line.split(' ')[0]), text: line.replace(/^\S+ ?/, '') }))
const inState = (state) => recordings.filter((each) => each.state === state)
const serverImages = { postgresql: 'postgres:15', mariadb: 'mariadb:10', redis: 'redis:7' }

function diagnosisOf({ file, program, state, recordedUntil }, laterMs = 0, spec = {}, others = []) {
  const log = linesOf(file)
  const pod = podWith('app', { startedMs: log[0].ms, isCrashing: state === 'exited', container: { image: serverImages[program] }, spec })
  return diagnoseObjects([pod, ...others], { app: log }, Date.parse(recordedUntil) + laterMs)
}

test.each(inState('healthy'))('$file raises no alarm', async (recording) => {
  for (const minutes of [0, 4, 60]) expect((await diagnosisOf(recording, minutes * 60_000)).causes).toEqual([])
})

test.each(inState('failing'))('$file is a failure', async (recording) => {
  expect(await diagnosisOf(recording)).toMatchObject({ verdict: 'unhealthy' })
})

/** Some programs do not log why a lookup or a connection failed. */
const families = {
  'unknown-host': isFailedLookup,
  'dns-unreachable': isFailedLookup,
  'connection-refused': isFailedCall,
  'connection-timeout': isFailedCall,
}

test.each(recordings.filter(({ fault }) => fault && fault !== 'bad-configuration'))(
  '$file has its fault as a fact',
  ({ file, fault, host }) => {
    const facts = digestOf(linesOf(file)).entries.flatMap(({ fact }) => fact ?? [])
    const matching = facts.filter(families[fault] ?? (({ kind }) => kind === fault))

    expect(matching).not.toEqual([])
    if (host && families[fault] === isFailedLookup) expect(matching.map((fact) => fact.host)).toContain(host)
  },
)

test.each(inState('exited').filter(({ fault, host }) => fault === 'unknown-host' && host))(
  '$file gets the advice for hostNetwork',
  async (recording) => {
    const service = { kind: 'Service', metadata: { namespace: 'shop', name: recording.host }, spec: { clusterIP: 'None' } }
    const { causes } = await diagnosisOf(recording, 0, { hostNetwork: true, dnsPolicy: 'ClusterFirst' }, [service])

    expect(causes[0].advice).toContain('ClusterFirstWithHostNet')
  },
)

test('the redaction of a bundle keeps the kind of every fact', () => {
  const policy = { isKnown: (word) => vocabulary.has(word), isName: () => false, keepsNumbers: true, hide: () => 'x' }
  const lines = recordings.flatMap(({ file }) => digestOf(linesOf(file)).templates.map(({ latest }) => latest.text))

  expect(lines.filter((line) => factOf(line)?.kind !== factOf(redactWords(line, policy))?.kind)).toEqual([])
})
