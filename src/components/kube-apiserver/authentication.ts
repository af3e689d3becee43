/** Configures external authentication from --authentication-config, --oidc-* and --authentication-token-webhook-*. */
import {
  type AuthenticationConfiguration,
  type JwtConfiguration,
  readAuthenticationConfiguration,
} from '../../apiserver/authn/jwt/configuration.js'
import { type JwtDeps, jwtTokens, signingAlgorithms } from '../../apiserver/authn/jwt/authenticator.js'
import { type TokenAuthenticator, unionTokens } from '../../apiserver/authn/token-authenticator.js'
import { cachedTokens } from '../../apiserver/authn/token-cache.js'
import { webhookTokens } from '../../apiserver/authn/webhook-tokens.js'
import { webhookCaller } from '../../apiserver/webhooks/webhook-caller.js'
import type { AuthenticationOptions } from '../../apiserver/defaults.js'
import type { Metrics } from '../../base/metrics.js'
import { FlagError, type Flags } from '../../component-base/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { authorizationModes } from './authorization.js'
import { readFlagFile } from '../../component-base/flags/flag-files.js'
import { pageFetcher, remoteOf } from '../../apiserver/webhooks/remote.js'
import { watchFile } from '../../base/node/watched-file.js'
import { warning } from '../../base/warning.js'

const oidc = [
  'issuer-url',
  'client-id',
  'ca-file',
  'username-claim',
  'username-prefix',
  'groups-claim',
  'groups-prefix',
  'signing-algs',
  'required-claim',
]

export const authenticationFlags: readonly string[] = [
  'authentication-config',
  ...oidc.map((name) => `oidc-${name}`),
  ...['cache-ttl', 'config-file', 'version'].map((name) => `authentication-token-webhook-${name}`),
]

/** How long a verified JWT is cached, so that one signature check serves many requests. */
const verifiedMs = 10_000
const webhookTimeoutMs = 30_000

export interface RemoteAuthentication extends Pick<AuthenticationOptions, 'anonymous' | 'anonymousPaths' | 'remoteTokens'> {
  close(): void
}

/** Throws for invalid flag values and for flags that contradict each other. It reads no file. */
export function checkAuthenticationFlags(flags: Flags): void {
  const usesOidc = oidcConfiguration(flags, () => undefined) !== undefined
  if (flags.string('authentication-config') !== '' && (usesOidc || oidc.some((name) => flags.has(`oidc-${name}`))))
    throw new FlagError('authentication-config file and oidc-* flags are mutually exclusive')
  if (usesOidc) algorithmsOf(flags)
  if (flags.string('authentication-token-webhook-config-file') !== '') webhookVersionOf(flags)
}

/** `issuers` holds the values of --service-account-issuer. Throws for conflicting flags and invalid files. */
export function remoteAuthentication(flags: Flags, deps: HostedDeps, metrics: Metrics, issuers: readonly string[]): RemoteAuthentication {
  checkAuthenticationFlags(flags)
  const flag = 'authentication-config'
  const text = readFlagFile(flags, flag, deps.resolvePath)
  const legacy = oidcConfiguration(flags, () => readFlagFile(flags, 'oidc-ca-file', deps.resolvePath))
  const source = `--${flag} ${flags.string(flag)}`
  const read = (from: string) => readAuthenticationConfiguration(from, source, issuers)
  const configuration = text === undefined ? undefined : read(text)
  const anonymous = configuration?.anonymous
  if (anonymous && flags.has('anonymous-auth'))
    throw new FlagError('--anonymous-auth flag cannot be set when anonymous field is configured in authentication configuration file')
  const webhook = webhookAuthenticator(flags, deps)
  const ends: (() => void)[] = []
  return {
    anonymous: anonymous ? anonymous.enabled : allowsAnonymous(flags, deps),
    ...(anonymous && anonymous.conditions.length > 0 ? { anonymousPaths: new Set(anonymous.conditions.map(({ path }) => path)) } : {}),
    remoteTokens(audiences) {
      const jwt: JwtDeps = { clock: deps.clock, logger: deps.logger, audiences, fetchFrom: pageFetcher(deps) }
      const made = (one: AuthenticationConfiguration) =>
        cached(
          one.jwt.map((each) => jwtTokens(each, jwt)),
          deps,
        )
      const found: TokenAuthenticator[] = legacy ? [cached([jwtTokens(legacy, jwt, algorithmsOf(flags))], deps)] : []
      if (configuration && text !== undefined) {
        let present = made(configuration)
        const reloads = metrics.counter(
          'apiserver_authentication_config_controller_automatic_reloads_total',
          'Number of automatic reloads of the configuration file, by result.',
          ['status'],
        )
        const apply = (changed: string) => {
          present = made(read(changed))
        }
        ends.push(
          watchFile({ path: deps.resolvePath(flags.string(flag)), flag, clock: deps.clock, logger: deps.logger, reloads, apply }, text),
        )
        found.push({ name: 'issuers', authenticateToken: (token, asked) => present.authenticateToken(token, asked) })
      }
      return [...found, ...(webhook ? [webhook] : [])]
    },
    close: () => ends.forEach((end) => end()),
  }
}

/** Disables anonymous authentication with AlwaysAllow, which would give unauthenticated clients full access. */
function allowsAnonymous(flags: Flags, { logger }: HostedDeps): boolean {
  const isAllowed = flags.bool('anonymous-auth')
  if (!isAllowed || !authorizationModes(flags).includes('AlwaysAllow')) return isAllowed
  logger.warn(warning('Anonymous authentication is disabled because the AlwaysAllow authorizer is enabled', { sameAs: 'Kubernetes' }))
  return false
}

function cached(all: readonly TokenAuthenticator[], { clock }: HostedDeps): TokenAuthenticator {
  return cachedTokens(unionTokens(all), { clock, successMs: verifiedMs, failureMs: 0 })
}

function webhookAuthenticator(flags: Flags, deps: HostedDeps): TokenAuthenticator | undefined {
  const file = flags.string('authentication-token-webhook-config-file')
  if (file === '') return undefined
  const version = webhookVersionOf(flags)
  const { clock, logger, resolvePath, route } = deps
  const ask = remoteOf({ file, timeoutMs: webhookTimeoutMs, clock, resolvePath, call: webhookCaller(route) })
  const ttlMs = flags.durationMs('authentication-token-webhook-cache-ttl')
  return cachedTokens(webhookTokens({ version, logger, ask }), { clock, successMs: ttlMs, failureMs: ttlMs })
}

function webhookVersionOf(flags: Flags): 'v1' | 'v1beta1' {
  const version = flags.string('authentication-token-webhook-version')
  if (version === 'v1' || version === 'v1beta1') return version
  throw new FlagError(`unsupported webhook authenticator version ${JSON.stringify(version)}, supported versions are "v1", "v1beta1"`)
}

function algorithmsOf(flags: Flags): string[] {
  const algorithms = flags.list('oidc-signing-algs')
  const unknown = algorithms.find((one) => !signingAlgorithms.includes(one))
  if (unknown !== undefined)
    throw new FlagError(`oidc: unsupported signing alg: ${JSON.stringify(unknown)}`, `Choose from: ${signingAlgorithms.join(', ')}.`)
  return algorithms
}

/** Converts the --oidc-* flags to the equivalent JWT authenticator configuration. */
function oidcConfiguration(flags: Flags, readCa: () => string | undefined): JwtConfiguration | undefined {
  const of = (name: string) => flags.string(`oidc-${name}`)
  const [url, clientId] = [of('issuer-url'), of('client-id')]
  if (url === '' && clientId === '') return undefined
  if (url === '' || clientId === '')
    throw new FlagError('oidc-issuer-url and oidc-client-id must be specified together when any oidc-* flags are set')
  if (!url.startsWith('https://') || !URL.canParse(url))
    throw new FlagError(`oidc-issuer-url: ${JSON.stringify(url)}: URL scheme must be https`)
  const claim = of('username-claim')
  const given = of('username-prefix')
  // "-" disables the prefix. Email addresses are already unique, so they get none by default.
  const prefix = given === '-' ? '' : given === '' && claim !== 'email' ? `${url}#` : given
  const rules = flags.list('oidc-required-claim').map((pair) => {
    const [name = '', ...value] = pair.split('=')
    if (name === '' || value.length === 0)
      throw new FlagError(`--oidc-required-claim: invalid value ${JSON.stringify(pair)}`, 'Write each claim as NAME=VALUE.')
    return { claim: name, requiredValue: value.join('='), expression: '', message: '' }
  })
  const none = { claim: '', prefix: undefined, expression: '' }
  return {
    issuer: {
      url,
      discoveryURL: '',
      audiences: [clientId],
      audienceMatchPolicy: '',
      egressSelectorType: '',
      certificateAuthority: readCa() ?? '',
    },
    claimValidationRules: rules,
    claimMappings: {
      username: { claim, prefix, expression: '' },
      groups: of('groups-claim') === '' ? none : { claim: of('groups-claim'), prefix: of('groups-prefix'), expression: '' },
      uid: { claim: '', expression: '' },
      extra: [],
    },
    userValidationRules: [],
  }
}
