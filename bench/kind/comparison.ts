/** Lets kind and Quorate's compact nodes take turns in the tests' private Docker engine, which needs root and cannot pull images. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { Cgroups } from '../../src/local/linux/namespaces/cgroups.js'
import { defaultCache, startEngine, type TestEngine, whyNoEngine } from '../../test/support/engine/engine.js'
import { isOnPath } from '../../test/support/programs.js'
import { takeTurns } from '../comparison.js'
import { figure, median } from '../processes.js'
import type { Figures } from '../report.js'
import { check, skip } from '../requirements.js'
import { record } from '../results/record.js'
import { setting } from '../settings.js'
import { kindRound, type Tool } from './round.js'
import { type KindRow, kindRows, type Targets } from './rows.js'

type Side = 'Quorate' | 'kind'

const { KIND_IMAGE: image, KIND_ARCHIVE: archive, KIND_CONFIG: configFile } = process.env
const loadTimeoutMs = 600_000

export async function compareWithKind(controlPlanes: number, targets: Targets = {}): Promise<void> {
  const obstacle = whyNoEngine('docker')
  if (obstacle) return skip(obstacle)
  if (!['kind', 'kubectl'].every(isOnPath)) return skip('kind and kubectl must be on the PATH')
  if (!image || !archive) return skip('KIND_IMAGE must name a node image of kind, and KIND_ARCHIVE a file from "docker save" that has it')
  const idleSeconds = setting('IDLE_SECONDS', 60)
  const engine = await startEngine('docker')
  try {
    await engine.run(['load', '--input', archive], { timeoutMs: loadTimeoutMs })
    const tools = toolsIn(engine, controlPlanes)
    const groups = new Cgroups(join(defaultCache, 'docker'))
    for (const [side, tool] of Object.entries(tools)) {
      console.error(`${side}: filling the caches`)
      await kindRound(tool, groups, 0)
    }
    const results = await takeTurns(kindRows, {
      Quorate: () => kindRound(tools.Quorate, groups, idleSeconds),
      kind: () => kindRound(tools.kind, groups, idleSeconds),
    })
    reportRatios(results, targets)
  } finally {
    await engine.close()
  }
}

function toolsIn(engine: TestEngine, controlPlanes: number): Record<Side, Tool> {
  const env = {
    ...engine.env,
    DOCKER_CONTEXT: '',
    KIND_EXPERIMENTAL_PROVIDER: 'docker',
    QUORATE_DRIVER: 'docker',
    QUORATE_KIND_RUNTIME: 'hosts',
    QUORATE_KIND_CONTROL_PLANE: 'compact',
  }
  const nodes = Array.from({ length: controlPlanes }, () => ({ role: 'control-plane' }))
  const peerConfig = configFile ? (parse(readFileSync(configFile, 'utf8')) as object) : {}
  return {
    Quorate: { command: [process.execPath, 'bin/quorate-kind.js'], env, config: { nodes } },
    kind: { command: ['kind'], env, config: { ...peerConfig, nodes: nodes.map((node) => ({ ...node, image })) } },
  }
}

function reportRatios(results: Record<Side, Figures<KindRow>[]>, targets: Targets): void {
  for (const key of Object.keys(kindRows) as KindRow[]) {
    const [name, unit] = kindRows[key]
    const own = results.Quorate.map((figures) => figures[key])
    const peer = results.kind.map((figures) => figures[key])
    record(name, own, unit)
    record(name, peer, unit, 'Upstream')
    figure(`${name}, Quorate`, median(own), unit)
    figure(`${name}, kind`, median(peer), unit)
    const ratio = median(peer) / median(own)
    const target = targets[key]
    if (target) check(`${name}, ratio`, ratio, 'times', 'at least', target)
    else figure(`${name}, ratio`, ratio, 'times')
  }
}
