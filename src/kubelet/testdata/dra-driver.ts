import { bool, int, messageMap, nested, repeated, repeatedStrings, sparseMessage, string } from '../../base/proto-messages.js'
import type { GrpcServer } from '../../base/node/grpc/listen.js'
import { serveGrpc } from '../../base/node/grpc/server.js'

const pluginInfo = sparseMessage({ type: string(1), name: string(2), endpoint: string(3), supportedVersions: repeatedStrings(4) })
const status = sparseMessage({ registered: bool(1), error: string(2) })
const claim = sparseMessage({ namespace: string(1), uid: string(2), name: string(3) })
const claimsRequest = sparseMessage({ claims: repeated(1, claim) })
const preparedDevice = sparseMessage({ requestNames: repeatedStrings(1), poolName: string(2), deviceName: string(3), cdiDeviceIds: repeatedStrings(4) })
const prepared = sparseMessage({ devices: repeated(1, preparedDevice), error: string(2) })
const prepareResponse = sparseMessage({ claims: messageMap(1, prepared) })
const unprepared = sparseMessage({ error: string(1) })
const unprepareResponse = sparseMessage({ claims: messageMap(1, unprepared) })
const identifier = sparseMessage({ poolName: string(1), deviceName: string(2) })
const deviceHealth = sparseMessage({ device: nested(1, identifier), health: int(2), message: string(5) })
const healthReport = sparseMessage({ devices: repeated(1, deviceHealth) })

/** A fake DRA driver that prepares one device per claim, named after the claim. */
export class FakeDraDriver {
  readonly calls: string[] = []
  /** The kubelet's registration error, or '' on success. */
  registration: string | undefined
  #report: (health: { readonly device: string; readonly health: number; readonly message?: string }) => void = () => undefined
  /** Makes every claim fail. */
  failure: string | undefined
  readonly #name: string
  readonly #socket: string
  readonly #versions: readonly string[]
  #server: GrpcServer | undefined

  constructor(name: string, socket: string, versions: readonly string[] = ['v1.DRAPlugin', 'v1beta1.DRAPlugin']) {
    this.#name = name
    this.#socket = socket
    this.#versions = versions
  }

  async start(): Promise<void> {
    const answer = (method: string) => async (request: Uint8Array) => {
      const { claims = [] } = claimsRequest.decode(request) as { claims?: readonly { uid: string; name: string }[] }
      this.calls.push(`${method} ${claims.map(({ name }) => name).join(' ')}`)
      const one = ({ name }: { name: string }) => {
        if (this.failure) return { error: this.failure }
        return { devices: [{ requestNames: ['gpu'], poolName: 'pool', deviceName: name, cdiDeviceIds: [`example.com/gpu=${name}`] }] }
      }
      return (method.includes('Unprepare') ? unprepareResponse : prepareResponse).encode({ claims: Object.fromEntries(claims.map((claim) => [claim.uid, one(claim)])) })
    }
    const info = { type: 'DRAPlugin', name: this.#name, endpoint: this.#socket, supportedVersions: this.#versions }
    const services = ['v1', 'v1beta1'].flatMap((version) =>
      ['NodePrepareResources', 'NodeUnprepareResources'].map(
        (method) => [`/k8s.io.kubelet.pkg.apis.dra.${version}.DRAPlugin/${method}`, { unary: answer(`${version} ${method}`) }] as const,
      ),
    )
    const registered = async (request: Uint8Array) => {
      this.registration = status.decode(request).error ?? ''
      return new Uint8Array()
    }
    this.#server = await serveGrpc(
      new Map<string, Parameters<typeof serveGrpc>[0] extends ReadonlyMap<string, infer M> ? M : never>([
        ...services,
        ['/v1alpha1.DRAResourceHealth/NodeWatchResources', { serverStream: () => this.#reports() }],
        ['/pluginregistration.Registration/GetInfo', { unary: async () => pluginInfo.encode(info) }],
        ['/pluginregistration.Registration/NotifyRegistrationStatus', { unary: registered }],
      ]),
      { path: this.#socket },
    )
  }

  /** Reports a device's health, where 1 is healthy and 2 is unhealthy. */
  reportHealth(device: string, health: number, message = ''): void {
    this.#report({ device, health, message })
  }

  async *#reports(): AsyncIterable<Uint8Array> {
    for (;;) {
      const { device, ...health } = await new Promise<{ device: string; health: number }>((resolve) => (this.#report = resolve))
      yield healthReport.encode({ devices: [{ device: { poolName: 'pool', deviceName: device }, ...health }] })
    }
  }

  async stop(): Promise<void> {
    await this.#server?.close()
  }
}
