/** Reports the version in kind's formats, because scripts and ctlptl choose their steps by it. */
import type { Command } from 'commander'
import { packageVersion } from '../../api/version.js'
import { withExamples } from '../../component-base/help-examples.js'
import { isQuiet, kindCommand } from './options.js'

/** The release whose flags, fields and rules for patches Quorate follows. It is the first that writes kubeadm's v1beta4. */
const kindVersion = '0.32.0'

/** The minor version of that release's default node image. */
export const kindDefaultMinor = '1.36'

const goNames: Readonly<Record<string, string>> = { win32: 'windows', x64: 'amd64' }

export function versionLine(): string {
  const platform = [process.platform, process.arch].map((name) => goNames[name] ?? name).join('/')
  // Quorate's version takes the place of Go's. It has no "v", so that a search for kind's version finds only one.
  return `kind v${kindVersion} quorate/${packageVersion} ${platform}`
}

export function addVersion(kind: Command): void {
  kind.version(`kind version ${kindVersion}`, '--version', 'Print the version of kind that Quorate matches')
  const version = kindCommand(kind, 'version', 'Print the version of kind that Quorate matches, and the Quorate version').action(
    (_: unknown, command: Command) => console.log(isQuiet(command) ? kindVersion : versionLine()),
  )
  withExamples(version, [['quorate kind version', 'Print both versions']])
}
