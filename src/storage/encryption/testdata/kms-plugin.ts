/** A fake KMS v2 plugin on a Unix socket. It "encrypts" by reversing the bytes, and reports its key ID. */
import type { GrpcServer } from '../../../base/node/grpc/listen.js'
import { serveGrpc } from '../../../base/node/grpc/server.js'
import { readFields, writeFields } from '../kms-messages.js'

export class KmsPlugin {
  readonly calls: string[] = []
  keyId = 'key-1'
  health = 'ok'
  #server: GrpcServer | undefined

  async listen(path: string): Promise<void> {
    const answer = (method: string, reply: (values: ReadonlyMap<number, Uint8Array>) => Uint8Array) =>
      [
        `/v2.KeyManagementService/${method}`,
        {
          unary: async (request: Uint8Array) => {
            this.calls.push(method)
            return reply(readFields(request).values)
          },
        },
      ] as const
    const turned = (bytes: Uint8Array | undefined) => Uint8Array.from(bytes ?? []).reverse()
    const note: [string, Uint8Array] = ['version.example.com', Uint8Array.of(1)]
    this.#server = await serveGrpc(
      new Map([
        answer('Status', () => writeFields({ 1: 'v2', 2: this.health, 3: this.keyId })),
        answer('Encrypt', (values) => writeFields({ 1: turned(values.get(1)), 2: this.keyId }, { field: 3, entries: [note] })),
        answer('Decrypt', (values) => writeFields({ 1: turned(values.get(1)) })),
      ]),
      { path },
    )
  }

  async close(): Promise<void> {
    await this.#server?.close()
  }
}
