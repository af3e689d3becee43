/** Credentials from a command: client-go's credential plugins (`users[].user.exec`). */
import { dirname, isAbsolute, resolve } from 'node:path'
import { parseYamlFile } from '../../api/codec/yaml/yaml-file.js'
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import { findProgram, thisProgramHost } from '../../base/node/find-program.js'
import { isRecord } from '../../base/record.js'
import type { Cluster, User } from './config.js'
import { type Credentials, CredentialSource } from './credentials.js'
import type { EntryReader } from './files.js'

/** A plugin may wait for a login in a browser. One that has the terminal has no limit, because the user can interrupt it. */
const timeoutMs = 120_000
const outputBytesMax = 2 ** 20
const interactiveModes = ['Never', 'IfAvailable', 'Always']
const clusterExtension = 'client.authentication.k8s.io/exec'

/** Throws QuorateError BadKubeconfig. Fetching throws QuorateError CredentialPluginFailed, which never shows the output or arguments. */
export function execCredentials(exec: NonNullable<User['exec']>, reader: EntryReader, cluster: Cluster): CredentialSource {
  const { apiVersion, command: given, args = [], env = [], interactiveMode = 'IfAvailable' } = exec
  if (!given || !apiVersion) throw reader.invalid('"exec" needs a command and an apiVersion')
  if (!interactiveModes.includes(interactiveMode))
    throw reader.invalid(`exec.interactiveMode must be one of ${interactiveModes.join(', ')}`)
  if (env.some(({ name }) => !name)) throw reader.invalid('every entry of exec.env needs a name')
  if ([given, ...args, ...env.flatMap(Object.values)].some((text: string) => text.includes('\0')))
    throw reader.invalid('"exec" contains a NUL character')
  // A bare name is looked up in PATH. A relative path starts from the kubeconfig's directory.
  const command = /[/\\]/.test(given) ? resolve(dirname(reader.source), given) : given
  const fail = (problem: string, remedy = exec.installHint ?? 'Check that the plugin is installed and that you are logged in.') =>
    new QuorateError('CredentialPluginFailed', `${reader.where}: the credential plugin ${command} ${problem}`, { remedy })

  return new CredentialSource(async (clock) => {
    const { isatty } = await import('node:tty')
    const interactive = interactiveMode !== 'Never' && isatty(0)
    if (interactiveMode === 'Always' && !interactive)
      throw fail('has interactiveMode Always, but standard input is not a terminal', 'Run the command in a terminal.')
    const spec = { interactive, ...(exec.provideClusterInfo && { cluster: clusterInfo(cluster) }) }
    const variables = {
      ...process.env,
      // A batch file would otherwise search the current directory for the programs that it starts.
      ...(process.platform === 'win32' && { NoDefaultCurrentDirectoryInExePath: '1' }),
      ...Object.fromEntries(env.map(({ name, value = '' }) => [name, value])),
      KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: 'ExecCredential', spec }),
    }
    return credentialsIn(await run({ command, args, env: variables, interactive }, clock, fail), apiVersion, fail)
  })
}

function clusterInfo(cluster: Cluster): Record<string, unknown> {
  const ca = cluster['certificate-authority-data']
  return {
    server: cluster.server,
    'tls-server-name': cluster['tls-server-name'],
    'insecure-skip-tls-verify': cluster['insecure-skip-tls-verify'],
    'certificate-authority-data': ca && Buffer.from(ca).toString('base64'),
    'proxy-url': cluster['proxy-url'],
    'disable-compression': cluster['disable-compression'],
    config: cluster.extensions?.find(({ name }) => name === clusterExtension)?.extension ?? null,
  }
}

type Fail = (problem: string) => QuorateError

interface Invocation {
  readonly command: string
  readonly args: readonly string[]
  readonly env: NodeJS.ProcessEnv
  readonly interactive: boolean
}

/** Returns the standard output. Standard error goes to the user, because plugins print their prompts and login URLs there. */
async function run({ command, args, env, interactive }: Invocation, clock: Clock, fail: Fail): Promise<Buffer> {
  const { spawn } = await import('../../base/node/child-process.js')
  // kubectl searches only its own PATH. Some kubeconfigs set another in exec.env, for clients that search that one.
  const file = isAbsolute(command) ? command : (findProgram(command) ?? findProgram(command, { ...thisProgramHost, env }))
  if (file === undefined) throw fail('was not found')
  return new Promise((done, reject) => {
    const child = spawn(file, args, { env, stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'inherit'] })
    const stop = (problem: string) => {
      cancelTimer?.()
      child.kill('SIGKILL')
      child.stdout.destroy()
      reject(fail(problem))
    }
    const cancelTimer = interactive ? undefined : clock.timer(timeoutMs, () => stop(`did not finish within ${timeoutMs / 1000} s`))
    const chunks: Buffer[] = []
    let bytes = 0
    child.stdout.on('data', (chunk: Buffer) => {
      bytes += chunk.length
      if (bytes > outputBytesMax) stop('printed more than 1 MiB')
      else chunks.push(chunk)
    })
    child.on('error', ({ code }: NodeJS.ErrnoException) => {
      cancelTimer?.()
      reject(fail(code === 'ENOENT' ? 'was not found' : `could not be started (${code})`))
    })
    child.once('close', (code, signal) => {
      cancelTimer?.()
      if (code === 0) done(Buffer.concat(chunks))
      else reject(fail(signal ? `was terminated by ${signal}` : `failed with exit code ${code}`))
    })
  })
}

function credentialsIn(output: Buffer, apiVersion: string, fail: Fail): Credentials {
  const credential = parseOutput(output)
  if (credential.apiVersion && credential.apiVersion !== apiVersion) throw fail(`returned an apiVersion other than ${apiVersion}`)
  const status = isRecord(credential.status) ? credential.status : {}
  const [token, cert, key, expiry] = ['token', 'clientCertificateData', 'clientKeyData', 'expirationTimestamp'].map((name) =>
    typeof status[name] === 'string' ? status[name] || undefined : undefined,
  )
  if (!cert !== !key) throw fail('returned only one of clientCertificateData and clientKeyData')
  if (!token && !cert) throw fail('did not print an ExecCredential that contains a token or a certificate')
  const expiresAtMs = expiry === undefined ? undefined : Date.parse(expiry)
  if (Number.isNaN(expiresAtMs)) throw fail('returned an expirationTimestamp that is not an RFC 3339 time')
  return { token: token?.trim(), cert, key, expiresAtMs }
}

function parseOutput(output: Buffer): Record<string, unknown> {
  try {
    const value = parseYamlFile(output, 'the output')
    return isRecord(value) ? value : {}
  } catch {
    return {}
  }
}
