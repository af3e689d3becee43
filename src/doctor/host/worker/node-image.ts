/** Finds a lab whose node image lacks pinned programs, because their downloads failed. */
import { fallbackProblem, fallbackRemedy, versionsFile } from '../../../local/engine/node-image/fallbacks.js'
import type { Check } from '../../findings/check.js'
import type { Hosts } from '../host.js'

export const nodeImage: Check<Hosts> = {
  id: 'node-image',
  area: 'node',
  title: 'a node image without its pinned programs',
  explanation: {
    reads: 'The programs that `quorate up` found in the node image of a lab in Docker or Podman.',
    manually: 'On a node, look for versions that are marked as a fallback.',
    commands: [`cat ${versionsFile}`],
  },
  run: async ({ imageFallbacks }) => {
    if (!imageFallbacks) return []
    const evidence = [`${versionsFile} lists ${imageFallbacks.programs.join(', ')}`]
    return [{ cause: fallbackProblem(imageFallbacks), about: [], evidence, remedy: fallbackRemedy(imageFallbacks), isRisk: true }]
  },
}
