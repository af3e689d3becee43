/** Tracks the requests and watches that an API server has in progress, so that a crash can cut their connections. */
import type { ApiRequest, ByteSink, Headers, Responder } from '../../apiserver/handler.js'

/** A request in progress, which stays in `open` until its response ends. It stores its own index, because a Set would be slower. */
export class Exchange implements Responder {
  readonly request: ApiRequest
  readonly isFromOutside: boolean
  readonly takeOver: Responder['takeOver']
  readonly #responder: Responder
  readonly #open: Exchange[]
  #index: number

  constructor(open: Exchange[], request: ApiRequest, responder: Responder, isFromOutside: boolean) {
    this.request = request
    this.isFromOutside = isFromOutside
    this.#responder = responder
    this.#open = open
    this.#index = open.push(this) - 1
    const { takeOver } = responder
    this.takeOver =
      takeOver &&
      (() => {
        this.#close()
        return takeOver()
      })
  }

  get isOpen(): boolean {
    return this.#index >= 0
  }

  respond(status: number, headers: Headers, chunks: readonly Uint8Array[]): void {
    this.#close()
    this.#responder.respond(status, headers, chunks)
  }

  stream(status: number, headers: Headers): ByteSink {
    const sink = this.#responder.stream(status, headers)
    sink.onClose(() => this.#close())
    return sink
  }

  disconnect(): void {
    this.#close()
    this.request.disconnect()
  }

  #close(): void {
    if (!this.isOpen) return
    const last = this.#open.pop() as Exchange
    if (last !== this) {
      this.#open[this.#index] = last
      last.#index = this.#index
    }
    this.#index = -1
  }
}
