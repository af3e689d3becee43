/** The `oidc` auth provider: uses the ID token in the kubeconfig, and refreshes it there when it has expired. */
import { accessSync, constants } from 'node:fs'
import type { Clock } from '../../base/clock.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { type Entry, entryNamed, kubeconfigData, type User } from './config.js'
import { type Credentials, CredentialSource } from './credentials.js'
import { type EntryReader, loadKubeconfig } from './files.js'
import type { Tokens } from './oidc-refresh.js'

/** A token that expires sooner than this counts as expired, to allow for clock skew. */
const marginMs = 10_000

/** Throws QuorateError BadKubeconfig. Fetching throws QuorateError CredentialPluginFailed. */
export function oidcCredentials({ name, source, value }: Entry<User>, reader: EntryReader): CredentialSource {
  const { name: provider = '', config = {} } = value['auth-provider'] ?? {}
  if (provider !== 'oidc')
    throw reader.invalid(
      `auth-provider ${JSON.stringify(provider)} is not supported by Quorate or kubectl`,
      'Switch to an exec plugin, such as gke-gcloud-auth-plugin for gcp or kubelogin for azure.',
    )
  const { 'idp-issuer-url': issuer, 'client-id': clientId, 'client-secret': clientSecret = '' } = config
  if (!issuer || !clientId) throw reader.invalid('the oidc auth-provider needs idp-issuer-url and client-id')
  const fail = (problem: string, remedy = 'Log in to the identity provider again to get new tokens.') =>
    new QuorateError('CredentialPluginFailed', `${reader.where}: ${problem}`, { remedy })

  return new CredentialSource(async (clock) => {
    // Another program may have refreshed the tokens since the file was loaded, and a refresh token often works only once.
    const stored = entryNamed(loadKubeconfig(source).users, name)?.value['auth-provider']?.config ?? config
    const current = await credentialsOf(stored['id-token'])
    if (clock.now() < current.expiresAtMs) return current
    const refreshToken = stored['refresh-token']
    if (!refreshToken) throw fail('the oidc id-token is missing or has expired, and there is no refresh-token')
    try {
      accessSync(source, constants.W_OK)
    } catch {
      throw fail('the oidc id-token has expired, and refreshed tokens cannot be saved to the kubeconfig', `Make ${source} writable.`)
    }
    const caData = config['idp-certificate-authority-data']
    const ca = reader.pem(
      'idp-certificate-authority',
      caData && Buffer.from(caData, 'base64').toString(),
      config['idp-certificate-authority'],
    )
    const { refreshTokens } = await import('./oidc-refresh.js')
    const tokens = await refreshTokens({ issuer, clientId, clientSecret, ca, refreshToken }, clock).catch((error) => {
      throw fail(`cannot refresh the oidc id-token: ${messageOf(error)}`, 'Check the auth-provider settings, or log in again.')
    })
    await saveTokens(source, name, tokens, clock)
    if (!tokens['id-token']) throw fail('the identity provider returned no id_token', 'Log in again with the "openid" scope.')
    return credentialsOf(tokens['id-token'])
  })
}

/** A token without a readable expiry counts as expired. Verifying the token is the API server's job. */
async function credentialsOf(token = ''): Promise<Credentials & { readonly expiresAtMs: number }> {
  const { decodeJwt } = await import('jose/jwt/decode')
  try {
    return { token, expiresAtMs: Number(decodeJwt(token).exp ?? 0) * 1000 - marginMs }
  } catch {
    return { token, expiresAtMs: 0 }
  }
}

async function saveTokens(file: string, userName: string, tokens: Tokens, clock: Clock): Promise<void> {
  const [{ changeKubeconfigFile }, { editKubeconfig }] = await Promise.all([import('./edit-file.js'), import('./edit-text.js')])
  await changeKubeconfigFile(file, clock, (text) => {
    const data = kubeconfigData(text, file) as { users?: ({ name?: string; user?: User } | null)[] }
    const config = data.users?.find((entry) => entry?.name === userName)?.user?.['auth-provider']?.config
    if (!config) return undefined
    Object.assign(config, tokens)
    return editKubeconfig(text, data, { source: file, aliasesFollow: true })
  })
}
