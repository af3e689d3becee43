// Gives each stage its own temporary directory, so that the processes and clusters of a stage can be found after it was killed.
import { spawnSync } from 'node:child_process'
import { chmodSync, lstatSync, mkdtempSync, readdirSync, readFileSync, readlinkSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { listProcesses, variableOf } from '../processes.mjs'
import { resultsDirectory } from '../suites/records.mjs'

const command = join(import.meta.dirname, '../../bin/quorate.js')
const link = join(resultsDirectory, 'scratch')
const marker = 'QUORATE_RELEASE_SCRATCH'
const killRoundsMax = 100

/**
 * Creates the directory, and returns the environment variables for the stage.
 * @returns {Record<string, string>}
 */
export function openScratch() {
  // The name is short, because the paths of Unix sockets are limited to 107 bytes.
  const directory = mkdtempSync(join(realpathSync(tmpdir()), 'q'))
  // Some tests run as another user.
  chmodSync(directory, 0o1777)
  symlinkSync(directory, link)
  return { TMPDIR: directory, [marker]: directory }
}

/**
 * Stops the processes and deletes the clusters that the last stage has left.
 * @param {{ keepsFiles: boolean }} options
 * @returns {Promise<void>}
 */
export async function closeScratch({ keepsFiles }) {
  if (!lstatSync(link, { throwIfNoEntry: false })) return
  const directory = readlinkSync(link)
  await killProcesses(directory)
  if (isOwnDirectory(directory)) {
    const homes = ownDirectories(directory).flatMap((name) => [join(directory, name), join(directory, name, '.quorate')])
    const areDeleted = homes.map(deleteClusters).every(Boolean)
    // A recursive removal would descend into a mount.
    const hasMounts = readFileSync('/proc/self/mounts', 'utf8').replaceAll('\\040', ' ').includes(` ${directory}/`)
    if (areDeleted && !hasMounts && !keepsFiles) rmSync(directory, { recursive: true, force: true })
    else console.log(`  The stage's temporary files remain in ${directory}.`)
  }
  rmSync(link)
}

/** @type {(directory: string) => Promise<void>} */
async function killProcesses(directory) {
  // A process can start another one before the signal arrives.
  for (let round = 0; round < killRoundsMax; round++) {
    const left = listProcesses().filter(({ pid }) => variableOf(pid, marker) === directory)
    if (left.length === 0) return
    for (const { pid } of left) {
      try {
        process.kill(pid, 'SIGKILL')
      } catch (error) {
        if (error.code !== 'ESRCH') throw error
      }
    }
    await setTimeout(100)
  }
  throw new Error(`The processes with ${marker}=${directory} in their environment do not exit. Stop them, and run the check again.`)
}

/** @type {(path: string) => boolean} */
function isOwnDirectory(path) {
  const found = lstatSync(path, { throwIfNoEntry: false })
  return found !== undefined && found.isDirectory() && found.uid === process.getuid()
}

/**
 * Any user can write to the stage's directory, so the files of other users are not trusted.
 * @type {(parent: string) => string[]}
 */
function ownDirectories(parent) {
  return isOwnDirectory(parent) ? readdirSync(parent).filter((name) => isOwnDirectory(join(parent, name))) : []
}

/**
 * Returns whether all clusters of a Quorate home were deleted.
 * @type {(home: string) => boolean}
 */
function deleteClusters(home) {
  const env = { ...process.env, QUORATE_HOME: home, KUBECONFIG: join(home, 'kubeconfig') }
  return ownDirectories(join(home, 'clusters'))
    .map((name) =>
      spawnSync(process.execPath, [command, 'delete', name], { env, stdio: ['ignore', 'ignore', 'inherit'], timeout: 300_000 }),
    )
    .every(({ status }) => status === 0)
}
