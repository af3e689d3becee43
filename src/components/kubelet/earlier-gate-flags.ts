/** Separates the gates that only earlier versions accepted from a kubelet's command line, so that the settings guard decides about them. */
import { parseBool } from '../../base/parse-bool.js'
import { isEarlierGate } from '../../component-base/features/earlier-gates.js'
import { ignoredConfiguredGates } from '../../component-base/features/feature-gates.js'
import type { IgnoredSetting } from '../../component-base/ignored/ignored-settings.js'

const flag = '--feature-gates'

export function withoutEarlierGates(argv: readonly string[]): { words: string[]; earlierGates: IgnoredSetting[] } {
  const earlierGates: IgnoredSetting[] = []
  const words = argv.map((word, index) => {
    const prefix = word.startsWith(`${flag}=`) ? `${flag}=` : ''
    if (prefix === '' && argv[index - 1] !== flag) return word
    const items = word.slice(prefix.length).split(',')
    earlierGates.push(...items.flatMap(earlierSetting))
    return prefix + items.filter((item) => earlierSetting(item).length === 0).join(',')
  })
  return { words, earlierGates }
}

function earlierSetting(item: string): IgnoredSetting[] {
  const [name = '', text = ''] = item
    .trim()
    .replace(/^kube:/, '')
    .split('=')
  const value = parseBool(text)
  if (!isEarlierGate(name, value)) return []
  const ignored = ignoredConfiguredGates({ [name]: value }, { component: 'kubelet' })
  return ignored.map((gate) => ({ ...gate, setting: `${flag}=${name}=${value}` }))
}
