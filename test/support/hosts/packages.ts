/**
 * Copies the built package under other versions, to simulate upgrades with `npm install -g`. The fabric's `binds` must include the
 * directory.
 */
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '../programs.js'
import { packageDir } from './control-plane.js'
import type { Host } from './host.js'

/** Where a host finds the installed package. */
const installed = '/opt/quorate'
/** The command as a host with an installed package runs it. */
export const installedCommand = [process.execPath, `${installed}/bin/quorate.js`]

/** Copies the package with a version such as "0.2.0", and returns the copy's directory. */
export function copyPackage(into: string, version: string): string {
  const directory = join(into, version)
  mkdirSync(join(directory, 'dist'), { recursive: true })
  const description = JSON.parse(readFileSync(join(packageDir, 'package.json'), 'utf8')) as { version: string }
  writeFileSync(join(directory, 'package.json'), JSON.stringify({ ...description, version }))
  cpSync(join(packageDir, 'bin'), join(directory, 'bin'), { recursive: true })
  const built = readFileSync(join(packageDir, 'dist/quorate.cjs'), 'utf8')
  // The bundle has line breaks where its lines would be too long.
  const own = /packageVersion\s*=\s*"([^"]*)"/
  if (own.exec(built)?.[1] !== description.version) throw new Error(`the built package does not say its version ${description.version}`)
  writeFileSync(join(directory, 'dist/quorate.cjs'), built.replace(own, `packageVersion=${JSON.stringify(version)}`))
  symlinkSync(join(packageDir, 'node_modules'), join(directory, 'node_modules'))
  return directory
}

/** Returns the version that the API servers and kubelets of a package report. */
export async function reportedVersion(directory: string): Promise<string> {
  return (await must(process.execPath, [join(directory, 'bin/quorate.js'), 'version', '-o', 'short'])).trim()
}

export async function install(host: Host, directory: string): Promise<void> {
  await host.must(['ln', '-sfn', directory, installed])
}
