// The API of the guestbook. It logs errors as Node.js, Redis and the Kubernetes API word them.
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { get } from 'node:https'
import { connect } from 'node:net'
import { json } from 'node:stream/consumers'

const account = '/var/run/secrets/kubernetes.io/serviceaccount'
const timeoutMs = 3000
const settings = JSON.parse(readFileSync(process.argv[2], 'utf8'))
const { REDIS_HOST = 'localhost', REDIS_PORT = '6379', REDIS_PASSWORD, POD_NAMESPACE = 'default' } = process.env

async function redis(command) {
  const socket = connect({ host: REDIS_HOST, port: Number(REDIS_PORT), timeout: timeoutMs })
  socket.on('timeout', () => socket.destroy(new Error('Connection timeout')))
  socket.write(`${REDIS_PASSWORD ? `AUTH ${REDIS_PASSWORD}\r\n` : ''}${command}\r\nQUIT\r\n`)
  const replies = Buffer.concat(await socket.toArray())
    .toString()
    .trim()
    .split('\r\n')
  const error = replies.find((reply) => reply.startsWith('-'))
  if (error) throw new Error(error.slice(1))
  return replies.at(-2).slice(1)
}

async function configMap(name) {
  const request = get(`https://kubernetes.default.svc/api/v1/namespaces/${POD_NAMESPACE}/configmaps/${name}`, {
    ca: readFileSync(`${account}/ca.crt`),
    headers: { authorization: `Bearer ${readFileSync(`${account}/token`, 'utf8')}` },
    signal: AbortSignal.timeout(timeoutMs),
  })
  const [response] = await once(request, 'response')
  const body = await json(response)
  if (response.statusCode !== 200) throw new Error(body.message)
  return body.data
}

const routes = {
  '/healthz': () => redis('PING'),
  '/visits': async () => ({
    greeting: (await configMap(settings.texts.configMap)).greeting.trim(),
    visits: Number(await redis('INCR visits')),
  }),
}

async function handle({ method, url }, response) {
  try {
    if (url in routes) response.end(JSON.stringify(await routes[url]()))
    else response.writeHead(404).end()
  } catch (error) {
    console.error(`${new Date().toISOString()} ERROR ${method} ${url} ${error}`)
    response.writeHead(500).end()
  }
}

const server = createServer((request, response) => void handle(request, response))
server.listen(settings.server.port, () => console.log(`${new Date().toISOString()} INFO listening on port ${settings.server.port}`))
