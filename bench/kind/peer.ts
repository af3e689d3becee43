/** Provides kind and Quorate in the tests' private Docker engine, which needs root and cannot pull images. */
import { readFileSync } from 'node:fs'
import { parse } from 'yaml'
import { startEngine, type TestEngine, whyNoEngine } from '../../test/support/engine/engine.js'
import { isOnPath } from '../../test/support/programs.js'
import { skip } from '../requirements.js'
import type { Tool } from './round.js'

export type Side = 'Quorate' | 'kind'

const { KIND_IMAGE: image, KIND_ARCHIVE: archive, KIND_CONFIG: configFile } = process.env
const loadTimeoutMs = 600_000

/** Skips the benchmark if this machine lacks the engine or kind. */
export async function withPeer(
  controlPlanes: number,
  use: (engine: TestEngine, tools: Record<Side, Tool>) => Promise<void>,
): Promise<void> {
  const obstacle = whyNoEngine('docker')
  if (obstacle) return skip(obstacle)
  if (!['kind', 'kubectl'].every(isOnPath)) return skip('kind and kubectl must be on the PATH')
  if (!image || !archive) return skip('KIND_IMAGE must name a node image of kind, and KIND_ARCHIVE a file from "docker save" that has it')
  const engine = await startEngine('docker')
  try {
    await engine.run(['load', '--input', archive], { timeoutMs: loadTimeoutMs })
    await use(engine, toolsIn(engine, controlPlanes))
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
