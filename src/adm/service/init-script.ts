/**
 * Generates an LSB init script for hosts without systemd. It starts `quorate supervise`, as `init` and `join` do, so that the service
 * survives a reboot.
 */
import { existsSync, symlinkSync } from 'node:fs'
import { dirname } from 'node:path'
import { scaled } from '../../base/timeout-scale.js'
import { syncDirectory } from '../../base/node/files.js'
import { backUp, regularFileText } from '../machine/backup.js'
import type { NodeFiles } from '../machine/node-files.js'
import { type Launcher, servicePath, type ServiceSpec } from './machine-service.js'

export interface Places {
  readonly pidFile: string
  readonly logFile: string
}

export function initScriptPath({ name }: ServiceSpec): string {
  return `/etc/init.d/${name}`
}

/** Returns the sysvinit runlevel links, which start the service last and stop it first. */
function linksOf({ name }: ServiceSpec): string[] {
  return [...[2, 3, 4, 5].map((level) => `/etc/rc${level}.d/S99${name}`), ...[0, 1, 6].map((level) => `/etc/rc${level}.d/K01${name}`)]
}

const isOwnScript = (text: string): boolean => text.includes(' supervise --pid-file=')

/** Returns false if the script is missing or belongs to a package, as /etc/init.d/etcd does on Debian. */
export function hasOwnInitScript(spec: ServiceSpec, files: NodeFiles): boolean {
  return isOwnScript(regularFileText(files, initScriptPath(spec)) ?? '')
}

export function installInitScript(spec: ServiceSpec, files: NodeFiles, text: string): void {
  backUp(files, initScriptPath(spec), isOwnScript)
  files.write(initScriptPath(spec), text, 0o755)
  for (const link of linksOf(spec)) {
    // A system without these directories has another way to run init scripts.
    const isKnown = files.kind(dirname(link)) === 'directory'
    if (isKnown && !existsSync(files.locate(link))) symlinkSync(`../init.d/${spec.name}`, files.locate(link))
    if (isKnown) syncDirectory(files.locate(dirname(link)))
  }
}

export function removeInitScript(spec: ServiceSpec, files: NodeFiles): void {
  for (const path of [...linksOf(spec), initScriptPath(spec)]) files.remove(path)
}

/** Assumes that no word of the command contains a space. The paths come from npm, and flags are written without spaces. */
export function initScriptText(
  { name, description, component, args, flags, extraFlags }: ServiceSpec,
  { node, entry }: Launcher,
  places: Places,
): string {
  const files = [flags, ...(extraFlags ? [extraFlags] : [])]
  return `#!/bin/sh
### BEGIN INIT INFO
# Provides:          ${name}
# Required-Start:    $network $remote_fs
# Required-Stop:     $network $remote_fs
# Default-Start:     2 3 4 5
# Default-Stop:      0 1 6
# Short-Description: ${description}
### END INIT INFO
PATH=${servicePath}:$PATH
pid_file=${places.pidFile}

pid() { cut -d' ' -f1 "$pid_file" 2>/dev/null; }
running() { [ -n "$(pid)" ] && grep -qs supervise "/proc/$(pid)/cmdline"; }
# Prints a file without the byte order mark, UTF-16 padding and carriage returns of a Windows editor.
decoded() { LC_ALL=C tr -d '\\000\\376\\377' <"$1" | LC_ALL=C tr '\\r' '\\n' | LC_ALL=C sed "s/^$(printf '\\357\\273\\277')//"; }

case "$1" in
start)
  running && exit 0
${files.map(({ path }) => `  [ -r ${path} ] && eval "$(decoded ${path})"`).join('\n')}
  setsid '${node}' '${entry}' supervise --pid-file="$pid_file" --log-file=${places.logFile} -- \\
    ${[component, ...args, ...files.map(({ variable }) => `$${variable}`)].join(' ')} </dev/null >/dev/null 2>&1 &
  for _ in $(seq ${scaled(100)}); do running && exit 0; sleep 0.1; done
  echo '${name} failed to start' >&2
  exit 1
  ;;
stop)
  running || exit 0
  kill "$(pid)"
  while running; do sleep 0.2; done
  ;;
restart) "$0" stop && "$0" start ;;
status)
  if running; then echo "${name} is running (process $(pid))"; else echo '${name} is not running'; exit 3; fi
  ;;
*) echo "Usage: $0 {start|stop|restart|status}" >&2; exit 2 ;;
esac
`
}
