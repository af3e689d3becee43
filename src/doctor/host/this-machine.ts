/** This machine as a control plane, where it is one. */
import { existsSync } from 'node:fs'
import { request as httpRequest } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { join } from 'node:path'
import type { Pod, Probe } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import { readTextFile } from '../../base/node/text-file.js'
import { parsePodManifest } from '../../kubelet/files/static-pod.js'
import { type Host, type HostComponent, namesIn } from './host.js'

const probeTimeoutMs = 3_000
const kubeletHealthPort = 10248

/** undefined where there are no manifests of a control plane. `node`: the name that its kubelet has registered, by default the machine's. */
export async function surveyThisMachine(node: string, root = '/'): Promise<Host | undefined> {
  const directory = join(root, 'etc/kubernetes/manifests')
  const manifests = namesIn(directory).filter((name) => /\.(yaml|yml|json)$/.test(name))
  if (!existsSync(join(root, 'etc/kubernetes')) || manifests.length === 0) return undefined
  const kubelet = probe('kubelet', { port: kubeletHealthPort, path: '/healthz', scheme: 'HTTP' })
  const pods = manifests.map((name) => staticPod(join(directory, name), name.replace(/\.\w+$/, '')))
  return { node, root, isOn: true, components: await Promise.all([kubelet, ...pods]) }
}

/** Asked as the kubelet asks it. One without a liveness probe is taken to run. */
async function staticPod(file: string, fileName: string): Promise<HostComponent> {
  let pod: Pod
  try {
    pod = parsePodManifest(readTextFile(file), file)
  } catch (error) {
    return { name: fileName, isServing: false, message: `${file} cannot be read: ${messageOf(error).split('\n', 1)[0]}` }
  }
  const [container] = pod.spec?.containers ?? []
  if (!container) return { name: fileName, isServing: false, message: `${file} does not define a Pod with a container` }
  const httpGet = container.livenessProbe?.httpGet
  const port = typeof httpGet?.port === 'string' ? container.ports?.find(({ name }) => name === httpGet.port)?.containerPort : httpGet?.port
  if (!httpGet || port === undefined) return { name: container.name, isServing: true, message: '' }
  return probe(container.name, { ...httpGet, port })
}

type HttpGet = Pick<NonNullable<Probe['httpGet']>, 'host' | 'path' | 'scheme'> & { readonly port: number }

/** Any answer means that it runs: whether it is well, the API tells. */
function probe(name: string, { host = '127.0.0.1', port, path = '/', scheme }: HttpGet): Promise<HostComponent> {
  const request = scheme === 'HTTPS' ? httpsRequest : httpRequest
  return new Promise((resolve) => {
    // Like the kubelet, it does not ask who answers: it sends nothing that matters.
    const asked = request({ host, port, path, rejectUnauthorized: false, timeout: probeTimeoutMs }, (answer) => {
      answer.resume()
      resolve({ name, isServing: true, message: `responds with HTTP ${answer.statusCode}` })
    })
    asked.on('timeout', () => asked.destroy(new Error(`no response within ${probeTimeoutMs / 1000} s`)))
    asked.on('error', (error) => resolve({ name, isServing: false, message: `${host}:${port}: ${messageOf(error)}` }))
    asked.end()
  })
}
