/** Checks the manual without starting a cluster: links, code blocks, command lines and the SDK reference. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { describe, expect, it } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { exportedKinds } from '../compatibility/documented.js'
import { declaredNames } from '../compatibility/sdk-names.js'
import { commandLines, usageError } from './command-lines.js'
import { parsePage, readManual, root } from './pages.js'

/** Other names for a shell, such as `bash`, are left out because their blocks would escape the tests. */
const languages = ['sh', 'console', 'text', 'ts', 'yaml', 'json', 'go']

function resolves(target: string): boolean {
  const [path = '', anchor] = target.split('#')
  return existsSync(join(root, path)) && (anchor === undefined || parsePage(path).anchors.includes(anchor))
}

for (const { path, blocks, links } of readManual()) {
  describe(path, () => {
    it('has relative links that resolve', () => {
      const targetOf = (link: string) => (link.startsWith('#') ? path + link : posix.join(posix.dirname(path), link))
      expect(links.filter((link) => !URL.canParse(link) && !resolves(targetOf(link)))).toEqual([])
    })

    it(`labels every code block as one of ${languages.join(', ')}`, () => {
      expect(blocks.filter(({ language }) => !languages.includes(language)).map(({ text }) => text)).toEqual([])
    })

    it('has YAML and JSON that parse', () => {
      for (const { language, text } of blocks) {
        if (language === 'json') expect(() => JSON.parse(text), text).not.toThrow()
        if (language === 'yaml') expect(parseAllDocuments(text).flatMap(({ errors }) => errors.map(String))).toEqual([])
      }
    })

    it('has command lines that quorate accepts', { timeout: 60_000 }, async () => {
      for (const argv of blocks.flatMap(commandLines)) expect.soft(await usageError(argv), `quorate ${argv.join(' ')}`).toBeUndefined()
    })
  })
}

it('lists every page in docs/README.md', () => {
  const listed = ['README.md', ...parsePage('docs/README.md').links].map((link) => posix.join('docs', link))
  const pages = readManual().map(({ path }) => path)
  expect(pages.filter((path) => path.startsWith('docs/') && !listed.includes(path))).toEqual([])
})

it('has every page and anchor that the source mentions', () => {
  const files = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'))
  const broken = files.flatMap((file) => {
    const mentions = readFileSync(join(root, 'src', file), 'utf8').match(/(?<![\w/])docs\/[\w/-]+\.md(#[\w-]+)?/g) ?? []
    return mentions.filter((mention) => !resolves(mention)).map((mention) => `src/${file}: ${mention}`)
  })
  expect(broken).toEqual([])
})

it('docs/reference/sdk.md names the exports of the SDK with their members and options, and uses each in an example', {
  timeout: 60_000,
}, () => {
  const identifiers = (text: string) => text.match(/[A-Za-z]\w*/g) ?? []
  const missingFrom = (texts: readonly string[], names: readonly string[]) => {
    const found = new Set(texts.flatMap(identifiers))
    return [...new Set(names.flatMap(identifiers))].filter((name) => !found.has(name))
  }
  const { spans, blocks } = parsePage('docs/reference/sdk.md')
  const kinds = exportedKinds()
  const declared = declaredNames(root).filter((name) => !kinds.has(name))
  expect(declared).toContain('startCluster')
  expect(missingFrom(spans, declared)).toEqual([])
  // The values of an enum and the entries of `resources` are all used in the same way, and Vitest's context is not Quorate's.
  const needExample = declared.filter((name) => !/ = |^resources\.|\.objectType|^clusterFixture\(\)/.test(name))
  const examples = blocks.filter(({ language }) => language === 'ts').map(({ text }) => text)
  expect(missingFrom(examples, needExample)).toEqual([])
})
