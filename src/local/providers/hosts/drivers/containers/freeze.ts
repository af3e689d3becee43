/**
 * Stops a host's services and pods while its volume is copied. The script runs on the host and continues them when its input ends, so they
 * also continue if this process is killed. The engine's own pause would outlast this process, and would prevent the copy of the root.
 */
import { PassThrough } from 'node:stream'
import type { CommandHost } from '../../../../command-host.js'
import { outputOf, type RunResult } from '../../../../run-child.js'
import type { FrozenHost } from '../../driver.js'
import { copyTimeoutMs } from './disk.js'
import { copyCommand, copyDirectory } from './root-copy.js'

const frozenMark = 'frozen'

/** A Bash function that prints the processes to stop. systemd kills a journal that is silent, and the root's copy may hold its lock. */
export const runningFunction = `running() {
  ps -e -ww -o pid=,stat=,cgroup= | awk '$2 !~ /^[TtZ]/ && /kubepods|k8s\\.io|\\.service/ && !/journald|quorate-lab-root-copy/ { print $1 }'
}`

export const freezeScript = `set -eu
${runningFunction}
declare -A stopped=()
trap 'kill -CONT "\${!stopped[@]}" 2> /dev/null || true' EXIT
trap 'exit 1' HUP INT PIPE TERM
# A process can start another one before its signal arrives.
count=-1
while [ "$count" != "\${#stopped[@]}" ]; do
  count=\${#stopped[@]}
  for pid in $(running); do
    stopped[$pid]=1
    kill -STOP "$pid" 2> /dev/null || true
  done
done
# A thread stops only after its current write. One that waits for a stopped child never does.
for _ in {1..100}; do
  # shellcheck disable=SC2009 # pgrep does not list threads by state.
  ps -L -o stat= -p "\${!stopped[*]}" 2> /dev/null | grep -q '^[RD]' || break
  sleep 0.05
done
${copyCommand} save
exec 3> ${copyDirectory}/lock
flock 3
echo ${frozenMark}
cat > /dev/null`

/** Resolves when the host is frozen and its volume has the current root. */
export function freeze(host: CommandHost): Promise<FrozenHost> {
  const stdin = new PassThrough()
  const what = `freezing host ${host.name}`
  return new Promise((resolve, reject) => {
    let [output, hasEnded] = ['', false]
    const thaw = async (): Promise<boolean> => {
      const wasFrozen = !hasEnded
      stdin.end()
      return (await ended.catch(() => undefined))?.code === 0 && wasFrozen
    }
    const onOutput = (text: string): void => {
      output += text
      if (output.split('\n').includes(frozenMark)) resolve({ thaw })
    }
    const ended: Promise<RunResult> = host.exec(['bash', '-c', freezeScript], { stdin, onOutput, timeoutMs: copyTimeoutMs }).finally(() => {
      hasEnded = true
    })
    ended.then((result) => outputOf(what, { ...result, code: result.code || 1 })).catch(reject)
  })
}
