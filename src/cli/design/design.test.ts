import type { Command } from 'commander'
import { expect, test } from 'vitest'
import { loadInit, validateAll } from '../../adm/config/load.js'
import { yamlDocuments } from '../../adm/output/yaml.js'
import { type Design, designCluster } from '../../design/design.js'
import { adviseHosting, purposes } from '../../design/hosting.js'
import { defaultRequirements, type Requirements } from '../../design/requirements.js'
import { createProgram } from '../program.js'
import { designText } from './text.js'

const facts = { hostname: 'cp-1', address: '10.0.0.11' }
const designs: readonly Design[] = (
  [
    {},
    { endpoint: '10.0.0.5' },
    { endpoint: '10.0.0.5:8443', podCidr: '172.16.0.0/16' },
    { survive: 'none', workers: 0 },
    { survive: 'two-machines', zones: 2, workers: 5 },
    { survive: 'zone', zones: 3, workers: 5_000 },
    { survive: 'none', etcd: 'external' },
    { podCidr: '10.244.0.0/16,fd00:10:244::/56', serviceCidr: '10.96.0.0/16,fd00:10:96::/112', endpoint: '[fd00::5]:6443' },
  ] satisfies Partial<Requirements>[]
).map((given) => designCluster({ ...defaultRequirements, ...given }))

test('`init --config` accepts the output of -o config without a warning', () => {
  for (const design of designs) {
    const text = yamlDocuments(design.configuration)
    expect(validateAll(text, 'design', facts).warnings).toEqual([])
    const { cluster, endpoint } = loadInit({ text, name: 'design' }, facts)
    expect(cluster.controlPlaneEndpoint).toBe(design.endpoint.address)
    expect(cluster.networking).toMatchObject({ podSubnet: design.networks.podCidr, serviceSubnet: design.networks.serviceCidr })
    expect(cluster.etcd.external?.endpoints.length).toBe(
      design.topology.etcd.kind === 'external' ? design.topology.etcd.members : undefined,
    )
    expect(endpoint.nodeLoadBalancer).toBe(design.topology.controlPlanes > 1 ? true : undefined)
  }
})

const program = await createProgram()

/** Returns the first word that is not a known command or flag. */
function unknownWord(line: string): string | undefined {
  const words = line.trim().split(' ').slice(1)
  let command: Command = program
  for (const word of words) {
    const next = command.commands.find((each) => each.name() === word)
    if (!next && command.commands.length > 0 && command.registeredArguments.length === 0 && !word.startsWith('--')) return word
    if (!next) break
    command = next
  }
  return words.find((word) => word.startsWith('--') && word !== '--help' && !command.options.some(({ long }) => long === word))
}

test('every command that is printed exists, with its flags', () => {
  expect(unknownWord('quorate init --no-such-flag')).toBe('--no-such-flag')
  expect(unknownWord('quorate nothing')).toBe('nothing')
  expect(unknownWord('quorate etcd nothing')).toBe('nothing')
  for (const design of designs) {
    const lines = designText(design, { explain: true }).match(/quorate [a-z][^;,()"\n]*/g) ?? []
    expect(lines.length).toBeGreaterThan(5)
    expect(lines.map(unknownWord).filter((word) => word !== undefined)).toEqual([])
  }
})

test('every command in the advice on where to run exists, with its flags and their values', () => {
  const advice = designs.flatMap((design) => purposes.map((purpose) => adviseHosting(purpose, design)))
  const texts = advice.flatMap(({ recommendation: { reasons, otherwise }, options }) => [
    ...reasons,
    ...otherwise,
    ...options.flatMap(({ name, strength, drawback }) => [name, strength, drawback]),
  ])
  const lines = [...new Set(texts.flatMap((text) => text.match(/quorate [^"]*/g) ?? []))]
  expect(lines).toEqual(expect.arrayContaining(['quorate provider ssh', 'quorate drill start', 'quorate up --runtime cri']))
  expect(lines.map(unknownWord).filter((word) => word !== undefined)).toEqual([])
  const up = program.commands.find((command) => command.name() === 'up')
  for (const [, flag, value] of lines.join('\n').matchAll(/(--runtime|--etcd) (\S+)/g))
    expect(up?.options.find(({ long }) => long === flag)?.argChoices).toContain(value)
})

test('the output has at most 40 lines without --explain', () => {
  for (const design of designs.slice(0, 4)) expect(designText(design).split('\n').length).toBeLessThanOrEqual(40)
})
