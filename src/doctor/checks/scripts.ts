/** Builds the shell scripts with which a user repairs files on a host. A script saves each file before it changes it. */
import { quotedWord, sh } from '../../base/shell-word.js'

const backupMark = '.before-fix.'

/** Returns whether one of these scripts created the file. It then has the fault that the script repaired. */
export const isBackup = (path: string): boolean => path.includes(backupMark)

/**
 * Returns the shell word that creates a new, private file for a backup. It is hidden and has no known extension, so that no program
 * reads it as configuration. The backup of a static pod goes outside the directory that the kubelet watches.
 */
function backupFile(path: string): string {
  const hidden = path.replace(/(?<=^|[/\\])(?:manifests[/\\])?([^/\\]+)$/, '.$1')
  return sh`"$(mktemp ${`${hidden}${backupMark}XXXXXX`})"`
}

/** Returns the script that copies a file to a backup. */
export const backUp = (path: string): string => sh`cp ${path} ` + backupFile(path)

/** Returns the same script as `backUp` for a file that may be missing. */
export const backUpIfPresent = (path: string): string => sh`(test ! -e ${path} || ` + `${backUp(path)})`

/** Returns the script that turns a file into a backup. */
export const moveAside = (path: string): string => sh`mv -f ${path} ` + backupFile(path)

const backupDirectory = '/var/backups'

/** Returns the script that runs `save` with a new, private file as its last word. It is for state that is not a single file. */
export const saveState = (name: string, save: string): string =>
  `mkdir -p ${backupDirectory} && ${save} ${sh`"$(mktemp ${`${backupDirectory}/${name}${backupMark}XXXXXX`})"`}`

const networkListings = { nftables: 'nft list ruleset', routes: 'ip route show table all' }

/** Returns a script that saves the host's firewall rules or routes, and runs `script` only if that worked. */
export const withNetworkBackup = (state: keyof typeof networkListings, script: string): string =>
  `${saveState(state, `${networkListings[state]} >`)} && ${script}`

/** Returns the script that edits a file on a Linux host. `options` is shell text. */
export const sedInPlace = (path: string, options: string): string => `${backUp(path)} && sed -i ${options} ${sh`${path}`}`

/** Returns the same edit for any system. On macOS, sed takes the word after -i as the suffix of a copy that it leaves next to the file. */
export const portableSed = (path: string, options: string): string =>
  `${backUp(path)} && edited=$(sed ${options} ${sh`${path}`}) && ${sh`printf '%s\\n' "$edited" > ${path}`}`

/** Escapes text for an extended regular expression of sed, with "#" as the delimiter. */
export const sedLiteral = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|#]/g, '\\$&').replaceAll('\n', '\\n')

/** Replaces the first match of an extended regular expression in each line. The text of the first group stays, before the replacement. */
export const replaceMatch = (file: string, pattern: string, replacement: string): string =>
  substitute(file, pattern, `\\1${escaped(replacement)}`)

export const replaceText = (file: string, from: string, to: string): string => substitute(file, sedLiteral(from), escaped(to))

const escaped = (replacement: string): string => replacement.replace(/[\\&#]/g, '\\$&').replaceAll('\n', '\\n')

const substitute = (file: string, pattern: string, replacement: string): string =>
  sedInPlace(file, sh`-E ${`s#${pattern}#${replacement}#`}`)

export const withSudo = (script: string): string => (/[&|;<>$*]/.test(script) ? `sudo sh -c ${quotedWord(script)}` : `sudo ${script}`)
