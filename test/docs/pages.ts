/** Reads the manual's pages into the parts that the tests check. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import Slugger from 'github-slugger'
import { marked, type Token } from 'marked'

export const root = fileURLToPath(new URL('../..', import.meta.url))

export interface Block {
  readonly language: string
  readonly text: string
  /** False if the block follows `<!-- not run: REASON -->`, or if its page has `<!-- page not run: REASON -->`. */
  readonly runs: boolean
}

export interface Page {
  /** The path from the repository's root. */
  readonly path: string
  readonly blocks: readonly Block[]
  readonly links: readonly string[]
  /** The anchors that GitHub generates for the headings. */
  readonly anchors: readonly string[]
  /** The contents of the inline code spans. */
  readonly spans: readonly string[]
}

export function readManual(): Page[] {
  const docs = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.md'))
  const top = ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md'].filter((file) => existsSync(join(root, file)))
  return [...top, ...docs.map((file) => `docs/${file}`)].map((path) => parsePage(path))
}

export function parsePage(path: string, markdown = readFileSync(join(root, path), 'utf8')): Page {
  const tokens = flatten(marked.lexer(markdown)).filter(({ type }) => type !== 'space')
  const pageRuns = !tokens.some((token) => isMarker(token, 'page not run'))
  const slugger = new Slugger()
  return {
    path,
    blocks: tokens.flatMap((token, at) =>
      token.type === 'code'
        ? [{ language: token.lang ?? '', text: token.text, runs: pageRuns && !isMarker(tokens[at - 1], 'not run') }]
        : [],
    ),
    links: tokens.flatMap((token) => (token.type === 'link' || token.type === 'image' ? [token.href] : [])),
    anchors: tokens.flatMap((token) => (token.type === 'heading' ? [slugger.slug(plainText(token))] : [])),
    spans: tokens.flatMap((token) => (token.type === 'codespan' ? [token.text] : [])),
  }
}

/** Returns the shell commands of a block: all of an `sh` block, and the `$ ` lines of a `console` block. */
export function scriptOf({ language, text }: Block): string {
  if (language === 'sh') return text
  if (language !== 'console') return ''
  return [...text.matchAll(/^\$ ((?:.*\\\n)*.*)/gm)].map(([, command]) => command).join('\n')
}

function flatten(tokens: Token[]): Token[] {
  const all: Token[] = []
  void marked.walkTokens(tokens, (token) => void all.push(token))
  return all
}

function isMarker(token: Token | undefined, marker: string): boolean {
  return token?.type === 'html' && new RegExp(`^<!-- ${marker}: \\S.* -->$`).test(token.raw.trim())
}

function plainText(token: Token): string {
  if ('tokens' in token && token.tokens) return token.tokens.map(plainText).join('')
  return 'text' in token ? token.text : ''
}
