// A proxy on port 7443 for this host's API server. It answers every request of a command, and of a kubelet with a bootstrap token, with
// 503 twice: first without forwarding it, and then after the API server has applied it. It prints one line for each such answer.
import { existsSync, readFileSync } from 'node:fs'
import { createServer, request } from 'node:https'
import { buffer } from 'node:stream/consumers'
import { pipeline } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'

const pki = (name) => readFileSync(`/etc/kubernetes/pki/${name}`)
const needed = ['apiserver.crt', 'apiserver.key', 'front-proxy-client.crt', 'front-proxy-client.key']
while (!needed.every((name) => existsSync(`/etc/kubernetes/pki/${name}`))) await sleep(100)

const stages = ['before', 'after', 'pass']
const attempts = new Map()

function isFromCommand({ headers }) {
  return (
    /^(quorate|kube-probe)(\/|$)/.test(headers['user-agent'] ?? 'quorate') || /^Bearer \w{6}\.\w{16}$/.test(headers.authorization ?? '')
  )
}

/** Requests that create different objects have the same path. */
function describe({ method, url }, body) {
  const { name, generateName } = method === 'POST' ? (JSON.parse(body).metadata ?? {}) : {}
  return [method, url, generateName ?? name].filter(Boolean).join(' ')
}

function nextStage(description) {
  const count = attempts.get(description) ?? 0
  attempts.set(description, count + 1)
  return stages[count % stages.length]
}

function fail(response, stage, description) {
  console.log(`${stage} ${description}`)
  const message = 'the store cannot be reached: etcdserver: leader changed'
  response.writeHead(503, { 'content-type': 'application/json' })
  response.end(JSON.stringify({ kind: 'Status', apiVersion: 'v1', status: 'Failure', code: 503, reason: 'ServiceUnavailable', message }))
}

/** A client certificate is passed on in the headers of an authenticating proxy. */
function forward({ socket, method, url, headers }, body) {
  const { subject } = socket.authorized ? socket.getPeerCertificate() : {}
  const user = subject && { 'x-remote-user': subject.CN, 'x-remote-group': [subject.O ?? []].flat() }
  const identity = subject && { cert: pki('front-proxy-client.crt'), key: pki('front-proxy-client.key') }
  const options = { host: '127.0.0.1', port: 6443, servername: 'kubernetes', ca: pki('ca.crt'), ...identity }
  return new Promise((resolve, reject) => {
    request({ ...options, method, path: url, headers: { ...headers, ...user } }, resolve)
      .on('error', reject)
      .end(body)
  })
}

async function serve(incoming, response) {
  const body = await buffer(incoming)
  const description = isFromCommand(incoming) ? describe(incoming, body) : undefined
  const stage = description ? nextStage(description) : 'pass'
  if (stage === 'before') return fail(response, stage, description)
  const answer = await forward(incoming, body)
  if (stage === 'after') return buffer(answer).then(() => fail(response, stage, description))
  response.writeHead(answer.statusCode, answer.headers).flushHeaders()
  pipeline(answer, response, () => undefined)
}

const tls = { cert: pki('apiserver.crt'), key: pki('apiserver.key'), ca: pki('ca.crt'), requestCert: true, rejectUnauthorized: false }
createServer(tls, (incoming, response) => void serve(incoming, response).catch(() => response.destroy())).listen(7443)
