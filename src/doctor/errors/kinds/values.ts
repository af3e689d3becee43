/** The settings whose values do not have the form that a program needs. */
import { describePod, inPod } from './advice.js'
import type { Explanation, LoggedError, Rule } from './failure-kind.js'

function inEnvironment(error: LoggedError, cause: string, step: string): Explanation {
  const place = inPod(error, 'the value is usually in env, a ConfigMap or a Secret. Restart the pod after you change it.')
  return { cause, remedy: `${step} ${place}`, commands: [describePod(error)] }
}

const rules: readonly Rule[] = [
  {
    id: 'newline-in-value',
    patterns: [
      /[Ii]nvalid header (?:field )?value|invalid control character in URL|Invalid character in header content|Illegal character\(s\) in message header/,
    ],
    explain: (error) =>
      inEnvironment(
        error,
        'has a token or URL with a character that HTTP forbids, usually a final newline',
        'Create the value again without the newline, which "echo | base64" and editors add. Use "echo -n", or stringData in a Secret.',
      ),
  },
  {
    id: 'malformed-address',
    patterns: [
      /unsupported protocol scheme|first path segment in URL cannot contain colon|missing protocol scheme|No (?:scheme|schema) supplied|No connection adapters were found/,
      /MalformedURLException|ERR_INVALID_URL|missing port in address|too many colons in address|invalid port "[^"]*" after host|Could not parse \w+ URL/,
    ],
    explain: (error) =>
      inEnvironment(
        error,
        'has the address of a server in the wrong form, or an empty one',
        /missing port|too many colons/.test(error.line)
          ? 'Write it as HOST:PORT, without a scheme, and with an IPv6 address in brackets.'
          : 'Write it as a URL with a scheme, a host and a port, without quotes, and percent-encode the special characters of a password.',
      ),
  },
  {
    id: 'wrong-encryption-key',
    patterns: [
      /cipher: message authentication failed|fernet\.InvalidToken|\bbad decrypt|BadPaddingException|AEADBadTag|OpenSSL::Cipher::CipherError|MessageEncryptor::InvalidMessage/,
    ],
    explain: (error) =>
      inEnvironment(
        error,
        'cannot decrypt data that was encrypted with another key',
        'Restore the earlier key, and give all replicas the same one. A chart that generates it can replace it at an upgrade, so set it explicitly.',
      ),
  },
  {
    id: 'secret-length',
    patterns: [
      /invalid key size \d|must be 16, 24,? or 32 bytes|Fernet key must be 32|(?:[Kk]ey|[Ss]ecret|[Pp]assword)(?: length)? (?:should|must) be at least \d+/,
    ],
    isGeneral: true,
    explain: (error) =>
      inEnvironment(
        error,
        'has a key or password of the wrong length',
        'Generate one of the length that it demands. A final newline or a second base64 encoding makes it longer.',
      ),
  },
  {
    id: 'not-a-number',
    patterns: [
      /invalid literal for int\(\)|could not convert string to float|NumberFormatException|strconv\.(?:Atoi|Parse\w+): parsing|ParseIntError/,
      /time: (?:missing unit in|invalid|unknown unit \S+ in) duration|[Ii]nput string \S{0,100} ?was not in a correct format/,
      /Failed to bind properties under '\S+' to (?:java\.lang\.)?(?:[Ii]nt|[Ll]ong|[Bb]oolean)/,
    ],
    isGeneral: true,
    explain: (error) =>
      inEnvironment(
        error,
        'cannot convert a value, such as an empty or misspelled setting, to a number, Boolean or duration',
        'If the quoted text is a setting, give it a plain value of that type. Quote large numbers in the values of a chart, because Helm can render them as 1e+06.',
      ),
  },
]

/** The request of a client can cause the same errors in a working program. */
export const valueRules: readonly Rule[] = rules.map((rule) => ({ ...rule, canPass: true, isForPods: true }))
