/** Runs the commands that the doctor prints, as a user would paste them. */
import type { Cause, Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import type { Cluster } from './cluster.js'

/** The suite runs as root, so it skips advice that could act on anything but its own cluster, or that waits for a user. */
const confined =
  /^(quorate (ssh |(up|start|stop|kill|resume|heal|node|etcd)\b(?!.*--(endpoints|data-dir)))|kubectl .*\b(delete|uncordon|rollout restart) )/
const part = /'([^']*)'|"([^"$`\\]*)"|\\(.)|([\w@%+=:,./-])/g
const word = new RegExp(`(?:${part.source})+`, 'g')
const simpleCommand = new RegExp(`(?:${part.source}| (?!&&))+`, 'g')

/** Returns the words of each command in "a && b". Returns none if the line needs a shell or is not confined to the named cluster. */
export function commandsOf(advice: string, cluster: string): string[][] {
  const line = advice.replace(/"\$\(mktemp ([\w.-]+)\)"/, '$1')
  const texts = (line.match(simpleCommand) ?? []).map((text) => text.trim())
  if (texts.join(' && ') !== line || !texts.every((text) => confined.test(text))) return []
  const commands = texts.map((text) => (text.match(word) ?? []).map((each) => each.replaceAll(part, '$1$2$3$4')))
  // Without -c, `quorate etcd` looks for a member on this machine.
  return commands.every((words) => words[1] !== 'etcd' || words.includes(cluster)) ? commands : []
}

/** Returns whether the doctor leaves it to the operator which of two clusters to keep. */
export function offersChoice({ advice, commands }: Pick<Cause, 'advice' | 'commands'>): boolean {
  return commands.length === 0 && advice.includes('etcd unfence')
}

/** Follows the advice for each failure up to its first command that fails. Returns the failures. */
export async function followAdvice(cluster: Cluster, shouldRun: (words: readonly string[]) => boolean = () => true): Promise<Cause[]> {
  const { stdout } = await cluster.run(['quorate', 'doctor', '-c', cluster.name, '-o', 'json'], { isQuiet: true })
  const { causes = [] } = JSON.parse(stdout || '{}') as Partial<Diagnosis>
  const failures = causes.filter(({ isRisk }) => !isRisk)
  for (const { cause, advice, commands } of failures) {
    cluster.note([`The doctor reports: ${cause}. ${advice}`, ...commands].join('\n  '))
    const runnable = commands.flatMap((line) => {
      const [, optional] = /^\((.*) \|\| true\)$/.exec(line) ?? []
      return commandsOf(optional ?? line, cluster.name)
        .filter(shouldRun)
        .map((words) => ({ words, mayFail: optional !== undefined }))
    })
    for (const { words, mayFail } of runnable) if ((await cluster.run(words)).code !== 0 && !mayFail) break
  }
  return failures
}
