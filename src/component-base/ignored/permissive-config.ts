/** Decides whether a manifest that has passed its checks, or that an earlier release wrote, needs --permissive-config to start. */
import { parseBool } from '../../base/parse-bool.js'

/** Reports whether a word of kube-apiserver's command line has a value that the API server otherwise rejects. */
export function needsPermissiveConfig(word: string): boolean {
  if (/^--endpoint-reconciler-type=(?!(lease|none|master-count)$)/.test(word)) return true
  const [, entries = ''] = /^--runtime-config=(.*)/.exec(word) ?? []
  return entries.split(',').some((entry) => {
    const [key, value] = entry.trim().split('=')
    return key === 'api/all' && (!value || parseBool(value))
  })
}
