/** The images that a node cannot pull. */
import { pullFailure } from '../pull-failure.js'
import { podFields } from './advice.js'
import type { Circumstances, Rule } from './failure-kind.js'

const image = String.raw`"(?<image>[\w./:@-]{1,300})"`
const failedPull = new RegExp(
  `(?:[Ff]ailed (?:to pull|pulling) (?:and unpack )?image|PullImage|Failed to (?:inspect|apply default) image(?: tag)?) ${image}(?! returns).*(?:[Ee]rr|[Ff]ail|: )`,
)
const showImages = (circumstances: Circumstances): string => podFields(circumstances, 'containers[*].image', 'imagePullSecrets')

export const pullRules: readonly Rule[] = [
  {
    id: 'registry-login',
    patterns: [
      /no basic auth credentials|denied: access forbidden|failed to fetch (?:anonymous|oauth) token.{0,600}(?:401 Unauthorized|403 Forbidden)/,
    ],
    explain: (error) => ({
      cause: 'cannot pull an image, because the registry gets no credentials that allow it',
      remedy:
        'Check the image name. Create a Secret with "kubectl create secret docker-registry" in the pod\'s namespace, and list it in imagePullSecrets. For a cloud\'s own registry, grant the identity of the nodes read access instead.',
      commands: [showImages(error)],
    }),
  },
  {
    id: 'image-pull',
    patterns: [
      failedPull,
      new RegExp(`Back-off pulling image ${image}`),
      new RegExp(`image ${image} is not present with pull policy`),
      /pull access denied for (?<image>[\w./:-]{1,300}),/,
    ],
    explain(error, { image: name = '' }) {
      // No change of the image fixes the full disk of a node.
      if (/no space left/.test(error.line)) return undefined
      const attempt = [error.line, ...error.nearby].find((line) => failedPull.test(line) && line.includes(name)) ?? error.line
      const { why, remedy } = pullFailure(name, attempt)
      return { cause: `cannot pull the image ${name}${why && `: ${why}`}`, remedy, commands: [showImages(error)] }
    },
  },
  {
    id: 'pull-rate-limit',
    patterns: [/toomanyrequests: /],
    canPass: true,
    explain: () => ({
      cause: "cannot pull an image, because it has reached the registry's rate limit",
      remedy: 'Log in to the registry with imagePullSecrets, or use a registry mirror.',
    }),
  },
]
