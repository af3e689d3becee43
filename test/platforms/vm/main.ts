/** `make suite NAME=vm`: follows the guides in Debian 13 guests with Debian's own kernel. It keeps the image and the snapshots in .vm/. */
import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '../../../src/base/errors.js'
import { root } from '../../docs/pages.js'
import { isOnPath } from '../../support/programs.js'
import { packedBuild } from './build.js'
import { buildImage, isImageCurrent } from './image.js'
import { hasKvm } from './qemu.js'
import { type Outcome, runScenario } from './scenario.js'
import { scenarios } from './scenarios.js'

function checkMachine(): void {
  if (process.getuid?.() !== 0) throw new Error('the test builds a Debian root, so it needs root. Run it again with sudo.')
  if (process.arch !== 'x64') throw new Error(`the test needs an x86-64 machine, but this one is ${process.arch}.`)
  const missing = ['qemu-system-x86_64', 'qemu-img', 'ssh', 'kubectl', 'busybox', 'apt-get'].filter((program) => !isOnPath(program))
  if (missing.length > 0) throw new Error(`the test needs these programs on the PATH: ${missing.join(', ')}`)
}

function selectedSteps(): string[] | undefined {
  const selected = process.env['STEPS']?.match(/[^\s,]+/g) ?? undefined
  const names = scenarios.flatMap(({ steps }) => steps.map(({ name }) => name))
  const unknown = selected?.find((name) => !names.includes(name))
  if (unknown) throw new Error(`there is no step named "${unknown}". The steps are: ${names.join(', ')}.`)
  return selected
}

async function main(): Promise<void> {
  const selected = selectedSteps()
  checkMachine()
  console.log(hasKvm ? 'Using KVM' : 'This machine has no KVM, so QEMU emulates the CPU. Run nothing else until the test is done.')
  const cache = join(root, '.vm')
  const image = join(cache, 'image')
  if (!isImageCurrent(image)) {
    // All snapshots depend on the image.
    rmSync(cache, { recursive: true, force: true })
    mkdirSync(cache, { mode: 0o700 })
    await buildImage(image)
  }
  const options = { image, build: packedBuild(), selected, pausesOnFailure: Boolean(process.env['KEEP']) }
  const outcomes: Outcome[] = []
  for (const scenario of scenarios) outcomes.push(...(await runScenario(scenario, { ...options, directory: join(cache, scenario.name) })))
  const count = (wanted: Outcome) => outcomes.filter((outcome) => outcome === wanted).length
  console.log(`${count('passed')} passed, ${count('failed')} failed, ${count('skipped')} skipped`)
  if (count('passed') < outcomes.length) process.exitCode = 1
}

main().catch((error: unknown) => {
  console.error(messageOf(error))
  process.exitCode = 1
})
