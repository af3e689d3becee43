/** Finds the credentials that their own format gives away, wherever they are in a text. */
import { looksRandom } from './randomness.js'
import { groupSpans, type Span } from './spans.js'

/** A token can follow an escape such as "\n" or "%3D". */
const start = String.raw`(?:(?<![A-Za-z\d])|(?<=\\[nrt]|%[\dA-F]{2}))`

/** The prefixes that vendors give to their tokens. Lengths change, and a log may cut a token, so only the prefix must be exact. */
const prefixes: Readonly<Record<string, string>> = {
  '1Password': 'ops_ey',
  age: 'AGE-SECRET-KEY-',
  Atlassian: 'ATATT',
  Cloudflare: 'cf(?:k|ut|at)_',
  Databricks: 'dapi',
  DigitalOcean: 'do[opr]_v1_',
  Docker: 'dckr_[a-z]at_',
  Figma: 'figd_',
  GitHub: 'gh[pousr]_|github_pat_',
  GitLab: 'gl(?:pat|rt|dt|ptt|cbt|oas|soat|ft|imt|agent)-|GR1348941',
  Google: String.raw`AIza|ya29\.|GOCSPX-|1//0`,
  Grafana: 'glc_|glsa_',
  Groq: 'gsk_',
  'Hugging Face': 'hf_',
  Linear: 'lin_api_',
  Notion: 'ntn_',
  npm: 'npm_',
  'OpenAI and Anthropic': 'sk-',
  OpenShift: 'sha256~',
  PyPI: 'pypi-Ag',
  SendGrid: String.raw`SG\.`,
  Shopify: 'shp(?:at|ca|pa|ss)_',
  Slack: 'xox[a-z]-|xapp-',
  Stripe: '[sr]k_(?:live|test)_|whsec_',
  Tailscale: 'tskey-',
  Vault: String.raw`hv[sbr]\.`,
  Vercel: 'vc[piark]_',
}
const prefixed = new RegExp(String.raw`${start}((?:${Object.values(prefixes).join('|')})[\w+=-]{16,4096}(?:\.[\w-]{8,4096}){0,3})`, 'dg')
/** A name can start like a token, as "npm_config_registry" does, but its words are shorter than this. */
const unbroken = /[A-Za-z\d]{20}/
/** A pod's name ends in a hash, so it would pass for a token if its Deployment were named "sk" or "dapi". */
const podName = /^[a-z\d-]+-[a-z\d]{5}$/

/** The group in each pattern is a credential. */
const exactFormats: readonly RegExp[] = [
  // The ID of an access key of AWS, and a client secret of Microsoft Entra.
  String.raw`${start}((?:AKIA|ASIA)[A-Z\d]{16})\b`,
  String.raw`${start}([\w~.-]{3}\dQ~[\w~.-]{30,34})`,
  // A JSON Web Token, which may be cut.
  String.raw`${start}(eyJ[\w-]{8,4096}\.[\w-]{2,16384}(?:\.[\w-]{1,4096}){0,3})`,
  // A private key, with real, escaped or removed line breaks. Its end may be missing.
  String.raw`-----BEGIN [A-Z ]{0,20}PRIVATE KEY(?: BLOCK)?-----(?:\s|\\{1,4}[nr]){0,40}([A-Za-z\d+/=]{16}(?:[A-Za-z\d+/=\s\\]{0,8192}[A-Za-z\d+/=])?)`,
  // A bootstrap token of kubeadm, a token of k3s or RKE2 with the hash of its CA, and a token of Rancher.
  String.raw`${start}(?<![_.-])([a-z\d]{6}\.(?=[a-z]{0,15}\d)[a-z\d]{16})(?![\w-]|\.\w)`,
  String.raw`${start}(K10[\da-f]{8,64}::[^\s"'\\]{1,256})`,
  String.raw`\b(?:token|kubeconfig)-[a-z\d-]{5,40}:([a-z\d]{54})\b`,
  // A token of a Telegram bot, and the hash of a password.
  String.raw`(?<!\d)\d{6,12}:(AA[\w-]{30,40})`,
  String.raw`(\$(?:2[aby]|apr1|[156]|argon2id?)\$[\w./$=,+]{20,200})`,
].map((format) => new RegExp(format, 'dg'))

const url = /\bhttps?:\/\/[^\s"'\\?]{1,2048}/g
/** Anyone who knows the URL of an incoming webhook or of a monitor's ping can use it. */
const webhook = /hook|ping\b/i
const longSegment = /(?<=\/)[\w@-]{16,}/g

/** Returns the random segments in the paths of webhooks. The host and the other segments show which service failed. */
function inWebhooks(text: string): readonly Span[] {
  return [...text.matchAll(url)].flatMap(({ 0: address, index }) => {
    const path = address.indexOf('/', 'https://'.length)
    if (path < 0 || !webhook.test(address)) return []
    const segments = [...address.matchAll(longSegment)].filter(({ 0: segment, index: at }) => at > path && looksRandom(segment))
    return segments.map(({ 0: segment, index: at }): Span => [index + at, index + at + segment.length])
  })
}

/** Returns the span of each token, key and secret part of a webhook's URL. */
export function inTokenFormats(text: string): readonly Span[] {
  const isToken = (word: string): boolean => (unbroken.test(word) || looksRandom(word)) && !podName.test(word)
  return [...groupSpans(text, exactFormats), ...groupSpans(text, [prefixed], isToken), ...inWebhooks(text)]
}
