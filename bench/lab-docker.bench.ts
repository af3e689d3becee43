/** Compares this build's default lab in Docker with the same lab in namespaces. Docker is the tests' private engine, which needs root. */
import { Cgroups } from '../src/local/linux/namespaces/cgroups.js'
import { missingForHosts } from '../src/local/linux/namespaces/needs.js'
import { startEngine, stateDirectory, type TestEngine, whyNoEngine } from '../test/support/engine/engine.js'
import { takeTurns } from './comparison.js'
import { labRound, labRows } from './lab/rounds.js'
import { accountingGroup } from './lab/usage.js'
import { command, figure, median } from './processes.js'
import { check, skip } from './requirements.js'
import { record } from './results/record.js'

const ratioMax = 1.5

/** Returns the cgroup of the engine's containers, which excludes the engine's own processes. */
function containerGroups(): string[] {
  return [accountingGroup(new Cgroups(stateDirectory('docker')), 'docker')]
}

async function compareDrivers(engine: TestEngine): Promise<void> {
  const env = { ...engine.env, DOCKER_CONTEXT: '' }
  const results = await takeTurns(labRows, {
    namespaces: await labRound('namespaces', { entry: command, flags: ['--driver=namespaces'] }),
    docker: await labRound('docker', { entry: command, flags: ['--driver=docker'], env, groups: containerGroups }),
  })
  for (const key of Object.keys(labRows) as (keyof typeof labRows)[]) {
    const [name, unit] = labRows[key]
    for (const [driver, rounds] of Object.entries(results)) {
      const values = rounds.map((figures) => figures[key])
      figure(`${name}, ${driver}`, median(values), unit)
      record(name, values, unit, driver)
    }
  }
  const ratio = median(results.docker.map(({ up }) => up)) / median(results.namespaces.map(({ up }) => up))
  record('time relative to namespaces', [ratio], 'times', 'docker', `at most ${ratioMax}`)
  check('time relative to namespaces', ratio, 'times', 'at most', ratioMax)
}

async function main(): Promise<void> {
  const obstacle = whyNoEngine('docker') ?? missingForHosts()[0]?.cause
  if (obstacle) return skip(obstacle)
  const engine = await startEngine('docker')
  try {
    await compareDrivers(engine)
  } finally {
    await engine.close()
  }
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
