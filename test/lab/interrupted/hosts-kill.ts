/** Kills a command on a host at a chosen step. A step is a line of the command's output, so the product needs no hook. */
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { quorate } from '../../support/hosts/control-plane.js'
import type { Host } from '../../support/hosts/host.js'
import { endGroup } from '../../support/hosts/shell.js'

/** Part of a line of output, or a condition on the host for a step that prints nothing. */
export type Step = string | (() => boolean)

const pollMs = 5

/** Runs the command once for each step, and sends SIGKILL when it gets there. Throws if a run ends in any other way. */
export async function killAt(host: Host, args: readonly string[], steps: readonly Step[]): Promise<void> {
  for (const step of steps) {
    const child = host.spawn(quorate(...args))
    let output = ''
    child.stderr.on('data', (data: Buffer) => (output += data.toString()))
    createInterface(child.stdout).on('line', (line) => {
      output += `${line}\n`
      if (typeof step === 'string' && line.includes(step)) endGroup(child.pid)
    })
    const timer = typeof step === 'string' ? undefined : setInterval(() => step() && endGroup(child.pid), pollMs)
    const [code, signal] = await once(child, 'close').finally(() => clearInterval(timer))
    if (signal !== 'SIGKILL') throw new Error(`"quorate ${args[0]}" exited with ${code} before the step ${String(step)}:\n${output}`)
  }
}
