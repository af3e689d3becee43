// The client process that load.ts starts. Each client creates ConfigMaps in sequence over HTTP/2, reconnects after a GOAWAY as client-go
// does, and records every failure. The arguments are a kubeconfig and a name prefix. It prints an empty line after its first write. On
// SIGTERM, it finishes its requests and prints a JSON report.
import { readFileSync } from 'node:fs'
import { connect } from 'node:http2'
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'

const [, , file = '', prefix = 'load'] = process.argv
const text = readFileSync(file, 'utf8')
const field = (name) => new RegExp(`${name}: *(\\S+)`).exec(text)?.[1] ?? ''
const pem = (name) => Buffer.from(field(`${name}-data`), 'base64').toString()
const server = field('server')
const tls = {
  ca: pem('certificate-authority'),
  cert: pem('client-certificate'),
  key: pem('client-key'),
  servername: field('tls-server-name'),
}
const clients = 4
const pauseMs = 20
const requestTimeoutMs = 10_000
const firstWriteTimeoutMs = 60_000
/** The time allowed for the last writes after SIGTERM. */
const stopTimeoutMs = 120_000
/** REFUSED_STREAM means that the server did not process the request (RFC 9113, 8.7), so client-go retries it silently. */
const refused = 7

const seen = { acknowledged: [], failures: [], longestMs: 0 }
let stopping = false
const firstWriteTimer = giveUpAfter(firstWriteTimeoutMs)
process.on('SIGTERM', () => {
  stopping = true
  giveUpAfter(stopTimeoutMs)
})
// Exit when the parent process does.
process.stdin.resume().on('end', () => process.exit(1))

function giveUpAfter(timeoutMs) {
  return setTimeout(() => {
    throw new Error(`a write did not succeed within ${timeoutMs} ms: ${JSON.stringify(seen.failures.at(-1))}`)
  }, timeoutMs)
}

async function client(number) {
  let session
  const open = () => {
    const made = connect(server, tls)
    const drop = () => session === made && (session = undefined)
    made.once('goaway', drop).once('close', drop).on('error', drop)
    return made
  }
  const create = (name) =>
    new Promise((resolve, reject) => {
      session ??= open()
      const used = session
      const stream = used.request({
        ':method': 'POST',
        ':path': '/api/v1/namespaces/default/configmaps',
        'content-type': 'application/json',
      })
      let status = 0
      let body = ''
      // A missing response means that the connection is dead. client-go would detect that with a ping and close it.
      stream.setTimeout(requestTimeoutMs, () => used.destroy(new Error('no answer')))
      stream.on('response', (headers) => (status = headers[':status']))
      stream.setEncoding('utf8').on('data', (part) => (body += part))
      stream.on('error', (error) => stream.rstCode !== refused && reject(error))
      stream.on('close', () =>
        status === 0 && stream.rstCode !== refused ? reject(new Error(`no answer (reset ${stream.rstCode})`)) : resolve({ status, body }),
      )
      stream.end(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } }))
    })
  for (let count = 0; !stopping; count++) {
    const name = `${prefix}-${number}-${count}`
    const startedAtMs = performance.now()
    for (;;) {
      const fault = await create(name).then(
        ({ status, body }) => (status === 201 || status === 409 ? undefined : status === 0 ? '' : `${status} ${body.slice(0, 300)}`),
        (error) => error.message,
      )
      if (fault === undefined) break
      if (fault === '') continue
      seen.failures.push({ name, fault, at: new Date().toISOString() })
      await sleep(pauseMs)
    }
    seen.acknowledged.push(name)
    if (seen.acknowledged.length === 1) {
      clearTimeout(firstWriteTimer)
      process.stdout.write('\n')
    }
    seen.longestMs = Math.max(seen.longestMs, performance.now() - startedAtMs)
    await sleep(pauseMs)
  }
  session?.destroy()
}

await Promise.all(Array.from({ length: clients }, (_, number) => client(number)))
process.stdout.write(JSON.stringify(seen), () => process.exit(0))
