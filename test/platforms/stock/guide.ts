/** Reads the commands of the deployment guides, so that the test runs what the pages print. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { marked, type Token } from 'marked'
import { root } from '../../docs/pages.js'

export interface Step {
  /** The paragraph before the block, which says where to run it. */
  readonly intro: string
  readonly script: string
}

export interface Target {
  readonly debian: string
  readonly isControlPlane: boolean
}

/** Returns the `sh` blocks between a heading and the next heading of any level. */
export function stepsOf(page: string, heading: string): Step[] {
  const tokens: Token[] = []
  void marked.walkTokens(marked.lexer(readFileSync(join(root, 'docs', page), 'utf8')), (token) => void tokens.push(token))
  const steps: Step[] = []
  let section = ''
  let intro = ''
  for (const token of tokens) {
    if (token.type === 'heading') section = token.text
    else if (token.type === 'paragraph') intro = token.text
    else if (token.type === 'code' && token.lang === 'sh' && section === heading) steps.push({ intro, script: token.text })
  }
  if (steps.length === 0) throw new Error(`docs/${page} has no sh block under "${heading}"`)
  return steps
}

/** Returns the scripts that prepare a host. A block that the guide does not restrict runs on every host. */
export function preparation({ debian, isControlPlane }: Target): string[] {
  const applies = ({ intro }: Step) => {
    if (intro.startsWith('On your workstation')) return false
    if (intro.startsWith('On each host that will run an etcd member')) return isControlPlane
    return (/^On Debian (\d+)/.exec(intro)?.[1] ?? debian) === debian
  }
  return stepsOf('hosts/deploy.md', 'Preparing a host')
    .filter(applies)
    .map(({ script }) => script)
}

/** Returns the scripts of the stacked etcd guide, with the addresses of the namespace hosts. */
export function creation(): Readonly<Record<'init' | 'joinControlPlane' | 'joinWorker' | 'check', string>> {
  const scripts = stepsOf('hosts/stacked-etcd.md', 'Creating the cluster').map(({ script }) => script.replaceAll('10.0.0.', '10.89.0.'))
  const [init, joinControlPlane, joinWorker, check, ...others] = scripts
  if (!init || !joinControlPlane || !joinWorker || !check || others.length > 0)
    throw new Error(`docs/hosts/stacked-etcd.md creates the cluster with ${scripts.length} blocks, but this test knows 4`)
  return { init, joinControlPlane, joinWorker, check }
}

/** Replaces the placeholders of a join command with the values that `init` printed. */
export function fillIn(script: string, initOutput: string): string {
  const patterns: Readonly<Record<string, RegExp>> = { TOKEN: /--token (\S+)/, HASH: /sha256:(\w+)/, KEY: /--certificate-key (\w+)/ }
  return script.replaceAll(/\b(?:TOKEN|HASH|KEY)\b/g, (name) => {
    const value = patterns[name]?.exec(initOutput)?.[1]
    if (value === undefined) throw new Error(`init printed no value for ${name}`)
    return value
  })
}
