/** Builds the authorizer chain from --authorization-mode, or from a configuration file that is reloaded when it changes. */
import { abacAuthorizer } from '../../apiserver/authz/abac/abac.js'
import {
  type AuthorizationConfiguration,
  conditionsOf,
  readAuthorizationConfiguration,
  type WebhookConfiguration,
} from '../../apiserver/authz/configuration.js'
import type { Authorizer } from '../../apiserver/authz/authorizer.js'
import { webhookAuthorizer } from '../../apiserver/authz/webhook/webhook.js'
import { type AuthorizerChoice, choicesOf } from '../../apiserver/defaults.js'
import { webhookCaller } from '../../apiserver/webhooks/webhook-caller.js'
import { QuorateError } from '../../base/errors.js'
import type { Counter, Metrics } from '../../base/metrics.js'
import { FlagError, type Flags } from '../../component-base/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { readFlagFile } from '../../component-base/flags/flag-files.js'
import { remoteOf } from '../../apiserver/webhooks/remote.js'
import { watchFile } from '../../base/node/watched-file.js'

const knownModes = ['Node', 'RBAC', 'ABAC', 'Webhook', 'AlwaysAllow', 'AlwaysDeny']
const modeFlags = [
  'authorization-mode',
  'authorization-policy-file',
  ...['cache-authorized-ttl', 'cache-unauthorized-ttl', 'config-file', 'version'].map((name) => `authorization-webhook-${name}`),
]
export const authorizationFlags: readonly string[] = ['authorization-config', ...modeFlags]

export interface Authorization {
  readonly authorizers: readonly AuthorizerChoice[]
  /** Applies each change of the file, until the returned function is called. */
  watch(apply: (authorizers: readonly AuthorizerChoice[]) => void): () => void
}

/** Throws for invalid flag values and for flags that contradict each other. It reads no file. */
export function checkAuthorizationFlags(flags: Flags): void {
  if (flags.string('authorization-config') !== '') {
    const other = modeFlags.find((name) => flags.has(name))
    if (other)
      throw new FlagError(
        `--${other} cannot be combined with --authorization-config`,
        'Remove the flag, and put the setting in the configuration file.',
      )
    return
  }
  const modes = authorizationModes(flags)
  const mustGoTogether = (mode: string, flag: string): void => {
    const isGiven = flags.string(flag) !== ''
    if (modes.includes(mode) && !isGiven) throw new FlagError(`--${flag} is required with --authorization-mode=${mode}`)
    if (!modes.includes(mode) && isGiven) throw new FlagError(`cannot specify --${flag} without mode ${mode}`)
  }
  mustGoTogether('ABAC', 'authorization-policy-file')
  mustGoTogether('Webhook', 'authorization-webhook-config-file')
  const repeated = modes.find((mode, index) => modes.indexOf(mode) !== index)
  if (repeated) throw new FlagError(`authorization-mode ${JSON.stringify(modes)} has mode specified more than once`)
  const unknown = modes.find((mode) => !knownModes.includes(mode))
  if (unknown !== undefined)
    throw new QuorateError('AuthorizationModeUnknown', `the authorization mode ${JSON.stringify(unknown)} is unknown`, {
      remedy: `Specify one or more of these modes: ${knownModes.join(', ')}.`,
    })
  if (modes.includes('Webhook')) versionOf(flags)
}

/** Throws for conflicting flags and invalid files. */
export function authorizationOf(flags: Flags, deps: HostedDeps, metrics: Metrics): Authorization {
  checkAuthorizationFlags(flags)
  const flag = 'authorization-config'
  const text = readFlagFile(flags, flag, deps.resolvePath)
  const evaluations = metrics.counter(
    'apiserver_authorization_webhook_evaluations_total',
    'Number of calls to authorization webhooks, by result.',
    ['name', 'result'],
  )
  if (text === undefined) return { authorizers: authorizersFromFlags(flags, deps, evaluations), watch: () => () => undefined }
  const source = `--${flag} ${flags.string(flag)}`
  const abac = (): Authorizer => {
    throw new FlagError(
      `${source}: type ABAC is not allowed in a configuration file`,
      'To use ABAC, pass --authorization-mode and --authorization-policy-file instead.',
    )
  }
  const read = (from: string) =>
    choicesOfFile(readAuthorizationConfiguration(from, source), (name, webhook) => webhookOf(name, webhook, deps, evaluations), abac)
  return {
    authorizers: read(text),
    watch(apply) {
      const help = 'Number of automatic reloads of the configuration file, by result.'
      const reloads = metrics.counter('apiserver_authorization_config_controller_automatic_reloads_total', help, ['status'])
      const { clock, logger, resolvePath } = deps
      return watchFile(
        { path: resolvePath(flags.string(flag)), flag, clock, logger, reloads, apply: (changed) => apply(read(changed)) },
        text,
      )
    },
  }
}

function choicesOfFile(
  { authorizers }: AuthorizationConfiguration,
  webhook: (name: string, configuration: WebhookConfiguration) => Authorizer,
  abac: () => Authorizer,
): AuthorizerChoice[] {
  return authorizers.map(({ type, name, webhook: configuration }) => {
    if (configuration) return { type, name, authorizer: webhook(name, configuration) }
    return type === 'ABAC' ? { type, name, authorizer: abac() } : { type, name }
  })
}

/** Returns the modes. The default is AlwaysAllow, or no modes if --authorization-config is set. */
export function authorizationModes(flags: Flags): readonly string[] {
  const modes = flags.list('authorization-mode')
  return modes.length > 0 || flags.has('authorization-config') ? modes : ['AlwaysAllow']
}

function authorizersFromFlags(flags: Flags, deps: HostedDeps, evaluations: Counter): AuthorizerChoice[] {
  const modes = authorizationModes(flags)
  const policy = readFlagFile(flags, 'authorization-policy-file', deps.resolvePath)
  const file = flags.string('authorization-webhook-config-file')
  return choicesOf(modes).map((choice) => {
    if (choice.type === 'ABAC')
      return {
        ...choice,
        authorizer: abacAuthorizer(policy ?? '', `--authorization-policy-file ${flags.string('authorization-policy-file')}`),
      }
    if (choice.type !== 'Webhook') return choice
    const webhook: WebhookConfiguration = {
      authorizedTTL: flags.durationMs('authorization-webhook-cache-authorized-ttl'),
      unauthorizedTTL: flags.durationMs('authorization-webhook-cache-unauthorized-ttl'),
      cacheAuthorizedRequests: true,
      cacheUnauthorizedRequests: true,
      timeout: webhookTimeoutMs,
      failurePolicy: 'NoOpinion',
      subjectAccessReviewVersion: versionOf(flags),
      matchConditionSubjectAccessReviewVersion: '',
      matchConditions: [],
      connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: file },
    }
    return { ...choice, authorizer: webhookOf(choice.name, webhook, deps, evaluations) }
  })
}

/** No flag sets the webhook's timeout. */
const webhookTimeoutMs = 30_000

function versionOf(flags: Flags): string {
  const version = flags.string('authorization-webhook-version')
  if (version === 'v1' || version === 'v1beta1') return version
  throw new FlagError(`unsupported webhook authorizer version ${JSON.stringify(version)}, supported versions are "v1", "v1beta1"`)
}

function webhookOf(name: string, webhook: WebhookConfiguration, deps: HostedDeps, evaluations: Counter): Authorizer {
  const { clock, resolvePath, route } = deps
  const { connectionInfo, timeout, failurePolicy, subjectAccessReviewVersion } = webhook
  return webhookAuthorizer({
    name,
    clock,
    conditions: conditionsOf(webhook),
    version: subjectAccessReviewVersion === 'v1' ? 'v1' : 'v1beta1',
    failurePolicy: failurePolicy === 'Deny' ? 'Deny' : 'NoOpinion',
    authorizedMs: webhook.cacheAuthorizedRequests ? webhook.authorizedTTL : 0,
    unauthorizedMs: webhook.cacheUnauthorizedRequests ? webhook.unauthorizedTTL : 0,
    ask: remoteOf({ file: connectionInfo.kubeConfigFile ?? '', timeoutMs: timeout, clock, resolvePath, call: webhookCaller(route) }),
    evaluated: (result) => evaluations.inc([name, result]),
  })
}
