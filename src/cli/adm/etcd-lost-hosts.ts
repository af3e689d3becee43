/** The flag and the prompt with which an operator confirms that hosts are lost. */
import { createInterface } from 'node:readline'
import { Option } from 'commander'
import type { ConsentOptions, SilentHost } from '../../adm/etcd/lost-hosts.js'
import { escapeLine } from '../../base/terminal-text.js'

export interface LostFlags {
  readonly lost?: readonly string[]
}

export interface Terminal {
  readonly input: NodeJS.ReadableStream & { readonly isTTY?: boolean }
  readonly output: NodeJS.WritableStream & { readonly isTTY?: boolean }
}

export function lostOption(): Option {
  return new Option(
    '--lost <names>',
    'Comma-separated names or addresses of the etcd hosts that you have confirmed to be down. Can be repeated. Not needed with -c',
  ).argParser((text: string, earlier: readonly string[] = []) => [...earlier, ...namesIn(text)])
}

/** Asks only on a terminal, so that a script fails instead of waiting. The question goes to standard error, because of `-o json`. */
export function consentOf({ lost = [] }: LostFlags, terminal: Terminal = { input: process.stdin, output: process.stderr }): ConsentOptions {
  return { lost, askForLost: terminal.input.isTTY && terminal.output.isTTY ? (hosts) => askForLost(hosts, terminal) : undefined }
}

async function askForLost(hosts: readonly SilentHost[], { input, output }: Terminal): Promise<readonly string[]> {
  const list = hosts.map(({ name, address }) => `  ${escapeLine(`${name} (${address})`)}`)
  output.write(`
The etcd members on these hosts do not respond:

${list.join('\n')}

If they are only cut off from this host, their latest writes will be left behind. Check from another machine that they are down.
To confirm that they are lost, type their names: `)
  const lines = createInterface({ input })
  try {
    for await (const line of lines) return namesIn(line)
    return []
  } finally {
    lines.close()
  }
}

function namesIn(text: string): string[] {
  return text.split(/[\s,]+/).filter(Boolean)
}
