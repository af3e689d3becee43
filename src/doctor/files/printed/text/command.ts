/** Parses the command above a part of a paste. It shows the kind, the namespace and the extent of the output. */
import { builtinResources } from '../../../../api/registry.js'

export interface Command {
  readonly verb: string
  readonly kind: string | undefined
  readonly name: string | undefined
  readonly namespace: string | undefined
  readonly container: string | undefined
  readonly isPrevious: boolean
  readonly isAllNamespaces: boolean
  /** It is true if a name, a selector or a pipe may have left objects out. */
  readonly isFiltered: boolean
}

const prompt = String.raw`(?:[^\s$#%>].{0,100}?)?[$#%>❯➜λ] {0,2}`
const kubectl = String.raw`(?:sudo )?(?:(?:microk8s|k3s|k0s|minikube)[. ])?(?:kubectl(?:\.exe)?|oc|kc?)`
const kubectlLine = new RegExp(`^(?:${prompt})?${kubectl} +(.+)`)
const otherCommand = /^(?:[$❯➜] |(?:\[?[\w.-]{1,40}@[^$#%]{1,100}[$#%]|PS [^>]{1,100}>)(?: |$))/
const verbs = /^(?:get|describe|events?|logs?|apply|create|delete|exec|edit|top|version|rollout|run|config|cluster-info)$/
const flagsWithValue = /^(?:-[nclofL]|--(?:namespace|container|selector|field-selector|output|context|kubeconfig|tail|since|sort-by|for))$/
const objectName = /^[a-z\d][a-z\d.-]{0,252}$/

/** Returns whether the line has a shell's prompt, or a kubectl command without one. */
export const isCommand = (text: string): boolean => otherCommand.test(text) || kubectlCommandIn(text) !== undefined

export function kubectlCommandIn(text: string): Command | undefined {
  const line = kubectlLine.exec(text.slice(0, 500))?.[1]
  if (line === undefined) return undefined
  const [own = '', piped] = line.split(/[|;&]/)
  const { words, flags } = argumentsOf(own)
  const [verb = '', ...operands] = words
  if (!verbs.test(verb)) return undefined
  const flag = (...names: string[]): string | undefined => names.map((name) => flags.get(name)).find((value) => value !== undefined)
  const isLogs = verb.startsWith('log')
  const [first = '', second] = verb.startsWith('event') ? [flag('--for') ?? ''] : operands
  const [resource = '', name = second] = isLogs && !first.includes('/') ? ['pod', first] : first.split('/')
  return {
    verb: isLogs ? 'logs' : verb,
    kind: kindNamed(resource),
    name: validName(name),
    namespace: validName(flag('-n', '--namespace')),
    container: validName(flag('-c', '--container') ?? (isLogs ? second : undefined)),
    isPrevious: flag('-p', '--previous') !== undefined,
    isAllNamespaces: flag('-A', '--all-namespaces') !== undefined,
    isFiltered: (name ?? piped ?? flag('-l', '--selector', '--field-selector')) !== undefined,
  }
}

function argumentsOf(line: string): { words: string[]; flags: Map<string, string> } {
  const words: string[] = []
  const flags = new Map<string, string>()
  const rest = line.trim().split(/ +/)
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, flag, value] = /^(--[\w-]+|-\w)=?(.*)/.exec(word) ?? []
    // `kubectl logs -f` follows a log, and takes no file.
    const takesValue = flag !== undefined && flagsWithValue.test(flag) && !(flag === '-f' && words[0]?.startsWith('log'))
    if (flag) flags.set(flag, value || (takesValue ? (rest.shift() ?? '') : ''))
    else words.push(word)
  }
  return { words, flags }
}

/** Returns the name unless it is a variable or a placeholder of the writer. */
export const validName = (name: string | undefined): string | undefined => (name && objectName.test(name) ? name : undefined)

/** Returns the built-in kind for a word such as "po", "pods" or "deployment.apps". */
export function kindNamed(word: string): string | undefined {
  const [name = '', ...group] = word.toLowerCase().split('.')
  const isNamed = builtinResources().filter((each) => [each.resource, each.kind.toLowerCase(), ...each.shortNames].includes(name))
  return isNamed.find((each) => group.length === 0 || group[0] === 'extensions' || each.group === group.join('.'))?.kind
}
