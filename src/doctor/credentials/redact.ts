/**
 * Removes credentials from the text that the doctor reads on hosts, before any check sees it or the report quotes it. A replacement keeps
 * the facts that checks need: the public half of a key, and the length and a fingerprint of any other secret. Patterns miss some
 * credentials, so a bundle does not rely on them (allowlist/).
 */
import { createHmac, createPublicKey, randomBytes } from 'node:crypto'

/** Matches the end of the name of a credential. */
export const secretWord = String.raw`(?:secret|token|passw(?:or)?d|passphrase|[_.-]pass|[_.-]pwd?|credentials?|(?:api|access|secret|private|certificate|encryption|signing|license)[_.-]?key)`
/** A field, flag or variable with its separator. JSON inside a string has backslashes before its quotes. */
const field = String.raw`${secretWord}(?:\\?["'])?[ \t]*[:=][ \t]*`

const privateKey = /(^[ \t]+)?(-----BEGIN [A-Z ]*PRIVATE KEY-----[^]*?(?:-----END [A-Z ]*PRIVATE KEY-----|(?![^])))/gm
const keyEnd = /-----END [A-Z ]*PRIVATE KEY-----/
/** Base64 of PEM starts with the encoding of "-----BEGIN". YAML may fold it over several lines. */
export const encodedPem = /LS0tLS1CRUdJTi[A-Za-z\d+/=]*(?:\r?\n[ \t]+[A-Za-z\d+/=]+(?=\r?\n|$))*/g
const embeddedKey = /(client-key-data["']?\s*:\s*["']?)(?!LS0tLS1CRUdJTi)([A-Za-z\d+/=]+)/g
const blockStart = new RegExp(String.raw`^([ \t-]*)(?![ \t-])[^\s:]*${field}(?=([|>][\d+-]*)?[ \t\r]*$)`, 'i')
const quotedValue = new RegExp(String.raw`(${field})(?:(\\")(.+?)(?=\\")|(")((?:[^"\\\n]|\\.)+)|(')((?:[^'\n]|'')+))`, 'gi')
const plainValue = new RegExp(String.raw`(${field})([^\s"'\\{[|>][^\s"',}]*)( [a-z])?`, 'gi')
/** An environment variable in a manifest, or in the JSON of crictl. */
const variableValue = new RegExp(String.raw`(\b(?:name|key)"?: *["']?[\w.-]*${secretWord}["']?,?\s+"?value"?: *["']?)([^\r\n"'|>]+)`, 'gi')
const flagValue = new RegExp(String.raw`(--[\w-]*${secretWord}[ \t]+)([^\s-]\S*)`, 'gi')
const headerValue = /(\bBearer |\bauthorization["']?:\s*["']?Basic )([\w.~+/=-]{8,})/gi
const urlPassword = /(:\/\/[^\s:/@]*:)([^\s/]+)(?=@)/g
const webToken = /\beyJ[\w-]+\.[\w-]+\.[\w-]*/g
const bootstrapToken = /(?<![\w.-])[a-z\d]{6}\.[a-z\d]{16}(?![\w-]|\.\w)/g
/** A switch, the method in Go's "cannot get token: Post URL", MySQL's "(using password: YES)", a variable and a file are not secrets. */
const harmless = /^(?:true|false|null|Get|Post|(?:YES|NO)\)\W*|redacted-.*|\$[({]\w+[)}]?|\/(?:etc|var|run|opt|home|usr|mnt)\/\S+)$/

/** A new salt for each run lets checks compare secrets, but does not let the reader of a bundle guess them. */
const salt = randomBytes(32)

/** Replaces each private key with its public key in PEM, and each other secret with a `placeholder`. */
export function redact(text: string): string {
  const withPublicKeys = text.replace(privateKey, (_, indent = '', pem: string) => publicHalf(pem).replace(/^/gm, indent))
  return withoutBlocks(withoutKeyEnds(withPublicKeys))
    .replace(encodedPem, withoutEncodedKeys)
    .replace(embeddedKey, (_, name: string) => name + toBase64(unusableKey))
    .replace(quotedValue, (_, name: string, ...groups: (string | undefined)[]) => {
      const [quote, value = ''] = groups.slice(0, 6).filter((group) => group !== undefined)
      return name + quote + placeholder(value)
    })
    .replace(plainValue, (all, name: string, value: string, nextWord = '') =>
      // In "cannot get token: connection refused", the colon continues a sentence.
      name.endsWith(': ') && nextWord && /^[A-Z]?[a-z]+:?$/.test(value) ? all : name + placeholder(value) + nextWord,
    )
    .replace(variableValue, afterPrefix)
    .replace(flagValue, afterPrefix)
    .replace(headerValue, afterPrefix)
    .replace(urlPassword, afterPrefix)
    .replace(webToken, placeholder)
    .replace(bootstrapToken, placeholder)
}

/** Returns "redacted-LENGTH-FINGERPRINT". For valid base64, "-Nbytes" follows, because an encryption key must have an exact size. */
export function placeholder(secret: string): string {
  if (secret === '' || harmless.test(secret)) return secret
  const isBase64 = secret.length % 4 === 0 && /^[A-Za-z\d+/]+={0,2}$/.test(secret)
  const size = isBase64 ? `-${Buffer.byteLength(secret, 'base64')}bytes` : ''
  return `redacted-${secret.length}-${createHmac('sha256', salt).update(secret).digest('hex').slice(0, 12)}${size}`
}

const afterPrefix = (_: string, prefix: string, value: string): string => prefix + placeholder(value)

const unusableKey = 'redacted-unusable-key'

function publicHalf(pem: string): string {
  try {
    return String(createPublicKey(pem.replace(/^[ \t]+/gm, '')).export({ type: 'spki', format: 'pem' })).trim()
  } catch {
    return unusableKey
  }
}

/** Removes the rest of a key without its header, because the end of a log or of a large file can start in the middle of one. */
function withoutKeyEnds(text: string): string {
  const parts = text.split(keyEnd)
  return parts
    .map((part, at) => (at < parts.length - 1 ? part.replace(/(?<![A-Za-z\d+/=])[A-Za-z\d+/=]+(?=\r?\n|\\n)/g, '') : part))
    .join(unusableKey)
}

function withoutEncodedKeys(data: string): string {
  const pem = Buffer.from(data, 'base64').toString()
  return pem.includes('PRIVATE KEY') ? toBase64(redact(pem)) : data
}

/** Replaces each YAML value that starts on the line after its key. Without "|" or ">", those lines may also be a mapping or a list. */
function withoutBlocks(text: string): string {
  const lines = text.split('\n')
  for (const [at, line] of lines.entries()) {
    const [name, indent = '', style] = blockStart.exec(line) ?? []
    if (name === undefined) continue
    let end = at + 1
    for (let next = end; next < lines.length; next++) {
      const column = lines[next]?.search(/\S/) ?? 0
      if (column > indent.length) end = next + 1
      else if (column >= 0) break
    }
    const value = lines
      .slice(at + 1, end)
      .join('\n')
      .trim()
    const isScalar = style ? !value.startsWith('-----BEGIN PUBLIC') : !/^- |^[[{#]|:(?:\s|$)/.test(value)
    if (value !== '' && isScalar) lines.splice(at, end - at, `${name.trimEnd()} ${placeholder(value)}`)
  }
  return lines.join('\n')
}

const toBase64 = (text: string): string => Buffer.from(text).toString('base64')
