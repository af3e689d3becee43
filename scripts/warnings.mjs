// Finds warnings that bypass src/base/warning.ts, whose type demands the reason why a problem is not an error.
// Usage: node scripts/warnings.mjs [PATH...]
import { filesIn, lineAt, readText, visit } from './source-files.mjs'

const paths = process.argv.length > 2 ? process.argv.slice(2) : ['src']
/** Tests, the function itself, and a page that copies Kubernetes. */
const exempt = /\.(test|contract)\.ts$|\/testdata\/|^src\/(base\/warning\.ts|apiserver\/diagnostics\/z-pages\.ts)/
const prefix = /^(\[[\w-]+\] )?warning: /i
const bypass = /\bconsole\.warn\(|\bas Warning\b/g

for (const file of filesIn(paths, /\.ts$/).filter((each) => !exempt.test(each))) {
  const source = readText(file)
  const starts = [...source.matchAll(bypass)].map(({ index }) => index)
  /** @type {(text: unknown, start: number) => void} */
  const check = (text, start) => {
    if (typeof text === 'string' && prefix.test(text)) starts.push(start)
  }
  visit(file, source, {
    Literal: ({ value, start }) => check(value, start),
    TemplateLiteral: ({ quasis, start }) => check(quasis[0].value.raw, start),
  })
  for (const start of starts) {
    console.error(`${file}:${lineAt(source, start)}: create a warning with warning(), and print it with warningLine()`)
    process.exitCode = 1
  }
}
