/** `quorate doctor` reaches a cluster with every kind of kubeconfig that kubectl does. If kubectl is installed, it runs each case too. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { text as readText } from 'node:stream/consumers'
import type { TLSSocket } from 'node:tls'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { stringify } from 'yaml'
import {
  forward,
  type Listening,
  serveHttp1,
  serveHttp2,
  serveHttpProxy,
  serveSocksProxy,
} from '../../src/client/https/testdata/front-ends.js'
import { type ServedApi, serveTestApi } from '../../src/client/https/testdata/served.js'
import { createLeaf, type KeyPair } from '../../src/pki/certificates.js'
import { command } from '../support/cluster.js'
import { isOnPath, run } from '../support/programs.js'

let served: ServedApi
let serving: KeyPair
let home: string
const servers: Listening[] = []

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'quorate-kubeconfigs-'))
  served = await serveTestApi()
  const names = { ipAddresses: ['127.0.0.1'], dnsNames: ['api.invalid'] }
  serving = await createLeaf(served.ca, { commonName: 'front', usages: ['server'], nowMs: Date.now(), ...names })
})
afterEach(() => {
  for (const server of servers.splice(0)) server.stop()
})
afterAll(async () => {
  await served.stop()
  rmSync(home, { recursive: true, force: true })
})

async function started<T extends Listening>(starting: Promise<T>): Promise<T> {
  const server = await starting
  servers.push(server)
  return server
}

/** Returns true if it has responded itself. */
type Gate = (request: IncomingMessage, response: ServerResponse) => boolean

const requires =
  (isAllowed: (request: IncomingMessage) => boolean): Gate =>
  (request, response) =>
    !isAllowed(request) && Boolean(response.writeHead(401).end())
const bearer = (token: string) => requires(({ headers }) => headers.authorization === `Bearer ${token}`)

const behind = (gate: Gate) => (request: IncomingMessage, response: ServerResponse) =>
  void (gate(request, response) || forward(served.api.transport, request, response))

/** Starts an HTTP/1.1 front end of the API server, and returns its URL. */
async function frontEnd(gate: Gate, scheme = 'https'): Promise<string> {
  const tls = scheme === 'https' ? { ...serving, ca: served.ca.cert, requestCert: true, rejectUnauthorized: false } : undefined
  const { port } = await started(serveHttp1(tls, behind(gate)))
  return `${scheme}://127.0.0.1:${port}`
}

async function http2FrontEnd(gate: Gate): Promise<string> {
  const { port } = await started(serveHttp2(serving, behind(gate)))
  return `https://127.0.0.1:${port}`
}

function write(name: string, content: string | Buffer | object, mode = 0o600): string {
  const file = join(home, name)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, typeof content === 'string' || Buffer.isBuffer(content) ? content : stringify(content, { lineWidth: 0 }), { mode })
  return file
}

const admin = () => ({ 'client-certificate-data': btoa(served.admin.cert), 'client-key-data': btoa(served.admin.key) })

/** By default, the admin's kubeconfig for the API server itself, which speaks HTTP/2. */
const config = (cluster: object = {}, user: object = admin()) => ({
  'current-context': 'c',
  contexts: [{ name: 'c', context: { cluster: 'k', user: 'u' } }],
  clusters: [
    { name: 'k', cluster: { server: `https://127.0.0.1:${served.port}`, 'certificate-authority-data': btoa(served.ca.cert), ...cluster } },
  ],
  users: [{ name: 'u', user }],
})

type Env = Record<string, string>

function options(env: Env) {
  const unset = ['HTTPS_PROXY', 'HTTP_PROXY', 'NO_PROXY', 'https_proxy', 'http_proxy', 'no_proxy', 'SSL_CERT_FILE', 'SSL_CERT_DIR']
  const own = { HOME: home, QUORATE_HOME: home, KUBECONFIG: join(home, 'config'), NODE_EXTRA_CA_CERTS: '' }
  return { cwd: home, env: { ...Object.fromEntries(unset.map((name) => [name, ''])), ...own, ...env } }
}

const quorate = (args: string[], env: Env = {}) => run(process.execPath, [command, ...args], options(env))

async function expectDoctorReaches(env: Env = {}) {
  const result = await quorate(['doctor', '-o', 'json'], env)
  expect(result.stdout, result.stderr).not.toBe('')
  const { causes, notChecked, checked } = JSON.parse(result.stdout) as { causes: { check: string }[]; notChecked: []; checked: number }
  expect(causes.filter(({ check }) => check === 'connection' || check === 'credentials')).toEqual([])
  expect(notChecked).toEqual([])
  expect(checked).toBeGreaterThan(20)
  return result
}

async function expectKubectlReaches(env: Env = {}) {
  if (isOnPath('kubectl')) expect(await run('kubectl', ['get', 'namespace', 'default'], options(env))).toMatchObject({ code: 0 })
}

async function expectBothReach(env: Env = {}) {
  await expectDoctorReaches(env)
  await expectKubectlReaches(env)
}

describe('files', () => {
  it('merges $KUBECONFIG: the first definition wins, and paths start from the file that has them', async () => {
    const { contexts, clusters } = config({ 'certificate-authority-data': undefined, 'certificate-authority': 'pki/ca.crt' })
    write('clusters/pki/ca.crt', served.ca.cert)
    write('users/admin.pem', served.admin.cert + served.admin.key)
    const files = [
      '',
      join(home, 'missing'),
      write('empty', ''),
      write('contexts', { 'current-context': 'c', contexts }),
      write('clusters/config', { clusters }),
      write('users/config', { users: [{ name: 'u', user: { 'client-certificate': 'admin.pem', 'client-key': 'admin.pem' } }] }),
      write('shadowed', { ...config({ server: 'https://127.0.0.1:1' }, { token: 'wrong' }), 'current-context': 'other' }),
    ]
    const env = { KUBECONFIG: files.join(delimiter) }
    await expectBothReach(env)
    expect(await quorate(['token', 'list'], env)).toMatchObject({ code: 0, stderr: '' })
  })

  it('reads what PowerShell writes: UTF-16 with CRLF', async () => {
    write('config', Buffer.from(`\ufeff${stringify(config())}---\n`.replaceAll('\n', '\r\n'), 'utf16le'))
    await expectBothReach()
  })
})

describe('servers', () => {
  it('HTTP/1.1 only, with a path prefix, tls-server-name, a token file and impersonation', async () => {
    const server = await frontEnd((request, response) => {
      const isRight =
        request.url?.startsWith('/k8s/c-1/') && (request.socket as TLSSocket & { servername: string }).servername === 'api.invalid'
      request.url = request.url?.slice('/k8s/c-1'.length)
      const user = Buffer.from(String(request.headers['impersonate-user']), 'latin1').toString()
      return requires(() => Boolean(isRight) && user === 'Łucja')(request, response) || bearer('from-file')(request, response)
    })
    write('token', 'from-file\r\n')
    write('config', config({ server: `${server}/k8s/c-1/`, 'tls-server-name': 'api.invalid' }, { tokenFile: 'token', as: 'Łucja' }))
    await expectBothReach()
  })

  it('basic authentication', async () => {
    const server = await frontEnd(requires(({ headers }) => headers.authorization === `Basic ${btoa('ada:p:w')}`))
    write('config', config({ server }, { username: 'ada', password: 'p:w' }))
    await expectBothReach()
  })

  it('plain HTTP, which never receives the token', async () => {
    const withoutToken = requires(({ headers }) => headers.authorization === undefined)
    write('config', config({ server: await frontEnd(withoutToken, 'http') }, { token: 'secret' }))
    await expectBothReach()
  })

  it('a CA from the system trust store', async () => {
    write('config', config({ 'certificate-authority-data': undefined }))
    const file = write('trusted/company.pem', served.ca.cert)
    expect((await quorate(['doctor'])).stdout).toContain('is not signed by a CA that this host trusts')
    await expectDoctorReaches({ SSL_CERT_FILE: file })
    await expectDoctorReaches({ SSL_CERT_DIR: [join(home, 'missing'), dirname(file)].join(delimiter) })
    // Go reads these variables on Linux, but not on macOS or Windows.
    if (process.platform === 'linux') await expectKubectlReaches({ SSL_CERT_FILE: file })
  })

  it('a wrong path prefix is a failure, not an empty cluster', async () => {
    write('config', config({ server: `https://127.0.0.1:${served.port}/wrong` }))
    const { code, stdout } = await quorate(['doctor'])
    expect(stdout).toMatch(/no API server responds at [^]*HTTP 404/)
    expect(code).toBe(1)
  })

  it('429 with Retry-After', async () => {
    const seen = new Set<unknown>()
    const server = await http2FrontEnd(({ url }, response) => {
      if (!url?.includes('/pods') || seen.has(url)) return false
      seen.add(url)
      return Boolean(response.writeHead(429, { 'retry-after': '1' }).end())
    })
    write('config', config({ server }))
    await expectDoctorReaches()
    expect(seen.size).toBeGreaterThan(0)
  })

  it('a continue token that has expired', async () => {
    const server = await http2FrontEnd(({ url = '' }, response) => {
      if (url.includes('continue=')) return Boolean(response.writeHead(410).end('{"kind":"Status","code":410,"reason":"Expired"}'))
      return url.includes('limit=') && Boolean(response.end('{"metadata":{"continue":"next"},"items":[]}'))
    })
    write('config', config({ server }))
    await expectDoctorReaches()
  })
})

describe('proxies', () => {
  /** Only the proxy can resolve this name. */
  const behindProxy = (proxy: string) =>
    config({ server: `https://api.invalid:${served.port}`, 'tls-server-name': '127.0.0.1', 'proxy-url': proxy })

  it.each([
    ['http', () => serveHttpProxy({ login: 'ada:p@ss' })],
    ['socks5', () => serveSocksProxy('ada:p@ss')],
    ['https', () => serveHttpProxy({ login: 'ada:p@ss', tls: serving })],
  ])('proxy-url with %s and credentials', async (scheme, serve) => {
    const proxy = await started(serve())
    write('config', behindProxy(`${scheme}://ada:p%40ss@127.0.0.1:${proxy.port}`))
    await expectDoctorReaches({ NO_PROXY: '*' })
    expect(proxy.targets).toEqual([`api.invalid:${served.port}`])
    await expectKubectlReaches({ NO_PROXY: '*' })
  })

  it('names a proxy that rejects the password, without showing it', async () => {
    const proxy = await started(serveHttpProxy({ login: 'ada:right' }))
    write('config', behindProxy(`http://ada:hunter2@127.0.0.1:${proxy.port}`))
    const { code, stdout, stderr } = await quorate(['doctor'])
    expect(stdout).toMatch(/cannot be reached through the proxy[^]*HTTP 407/)
    expect(stdout + stderr).not.toContain('hunter2')
    expect(code).toBe(1)
  })

  // 0.0.0.0 is not a loopback address by the proxy rules, yet a direct connection to it reaches this host's listener.
  it.skipIf(process.platform === 'win32')('HTTPS_PROXY applies unless NO_PROXY exempts the server', async () => {
    const proxy = await started(serveHttpProxy())
    const env = { HTTPS_PROXY: `127.0.0.1:${proxy.port}` }
    write('config', config({ server: `https://0.0.0.0:${served.port}`, 'tls-server-name': '127.0.0.1' }))
    await expectBothReach({ ...env, NO_PROXY: 'example.com, 0.0.0.0/8' })
    expect(proxy.targets).toEqual([])
    await expectDoctorReaches(env)
    expect(proxy.targets).toEqual([`0.0.0.0:${served.port}`])
  })
})

describe.skipIf(process.platform === 'win32')('exec plugins', () => {
  const apiVersion = 'client.authentication.k8s.io/v1'
  const plugin = (name: string, code: string) =>
    write(
      name,
      `#!${process.execPath}\nconst print = (status) => console.log(JSON.stringify({ apiVersion: '${apiVersion}', kind: 'ExecCredential', status }))\n${code}`,
      0o700,
    )

  it('runs ./plugin next to a kubeconfig with a relative name, and shows its messages', async () => {
    plugin('get-token', 'console.error("Open the login page"); print({ token: "from-plugin" })')
    const exec = { apiVersion, command: './get-token', interactiveMode: 'IfAvailable' }
    write('config', config({ server: await frontEnd(bearer('from-plugin')) }, { exec }))
    expect((await expectDoctorReaches({ KUBECONFIG: 'config' })).stderr).toBe('Open the login page\n')
    await expectKubectlReaches({ KUBECONFIG: 'config' })
    expect(await quorate(['token', 'list'])).toMatchObject({ code: 0 })
  })

  it.skipIf(process.platform !== 'linux' || !isOnPath('script'))('lets a plugin prompt on a terminal (needs script)', async () => {
    const prompt = `if (!JSON.parse(process.env.KUBERNETES_EXEC_INFO).spec.interactive) process.exit(3)
      process.stdin.once('data', (line) => { print({ token: String(line).trim() }); process.stdin.destroy() })`
    write(
      'config',
      config(
        { server: await frontEnd(bearer('typed')) },
        { exec: { apiVersion, command: plugin('ask', prompt), interactiveMode: 'Always' } },
      ),
    )
    const inTerminal = options({ NODE: process.execPath, QUORATE: command, SHELL: '/bin/sh' })
    const { stdout } = await run('script', ['-qc', '"$NODE" "$QUORATE" doctor -o json', '/dev/null'], { ...inTerminal, input: 'typed\n' })
    expect(stdout).toMatch(/"notChecked":\[\],"checked":\d\d/)
    expect((await quorate(['doctor'])).stderr).toContain('standard input is not a terminal')
  })
})

describe('the oidc auth provider', () => {
  const jwt = (exp: number) =>
    ['{"alg":"RS256"}', JSON.stringify({ exp }), 'x'].map((part) => Buffer.from(part).toString('base64url')).join('.')
  const fresh = jwt(Math.floor(Date.now() / 1000) + 3600)

  /** The provider accepts each refresh token once, and requires the client secret in the form body. */
  async function kubeconfigWithProvider(refreshToken: string): Promise<string> {
    let valid = 'refresh-1'
    const respond = async (request: IncomingMessage, response: ServerResponse) => {
      response.setHeader('content-type', 'application/json')
      if (request.url === '/realm/.well-known/openid-configuration')
        return response.end(JSON.stringify({ token_endpoint: `https://${request.headers.host}/token` }))
      const form = new URLSearchParams(await readText(request))
      if (form.get('client_secret') !== 's3cret' || form.get('refresh_token') !== valid)
        return response.writeHead(400).end(JSON.stringify({ error: 'invalid_grant', error_description: form.toString() }))
      valid = 'refresh-2'
      return response.end(JSON.stringify({ access_token: 'a', id_token: fresh, refresh_token: valid }))
    }
    const { port } = await started(serveHttp1(serving, (request, response) => void respond(request, response)))
    const settings = {
      'idp-issuer-url': `https://127.0.0.1:${port}/realm/`,
      'idp-certificate-authority-data': btoa(served.ca.cert),
      'client-id': 'kubectl',
      'client-secret': 's3cret',
      'id-token': jwt(1),
      'refresh-token': refreshToken,
    }
    const user = { 'auth-provider': { name: 'oidc', config: settings } }
    return `# Mine.\n${stringify(config({ server: await frontEnd(bearer(fresh)) }, user), { lineWidth: 0 })}`.replaceAll('\n', '\r\n')
  }

  it('refreshes an expired token, and changes only the tokens in the file that has the user', async () => {
    const text = await kubeconfigWithProvider('refresh-1')
    const env = { KUBECONFIG: [write('first', ''), write('config', text)].join(delimiter) }
    await expectDoctorReaches(env)
    expect(readFileSync(join(home, 'config'), 'utf8')).toBe(text.replace(jwt(1), fresh).replace('refresh-1', 'refresh-2'))
    await expectBothReach(env)
  })

  it('reports a rejected refresh token without showing any secret', async () => {
    write('config', await kubeconfigWithProvider('revoked-token'))
    const { code, stderr } = await quorate(['doctor'])
    expect(stderr).toMatch(/config: context "c": user "u": cannot refresh the oidc id-token: .*HTTP 400 \(invalid_grant\)/)
    expect(stderr).not.toMatch(/revoked-token|s3cret/)
    expect(code).toBe(1)
  })
})
