/** The base class of the clusters that benchmarks measure. It has the API client, so that every cluster gets the same requests. */
import type { ClientHttp2Session } from 'node:http2'

export abstract class Cluster {
  /** Additional headers of every request. */
  protected readonly headers: Readonly<Record<string, string>> = {}
  #session: ClientHttp2Session | undefined

  /** Starts control plane nodes without workers. Returns the time on the benchmarks' clock from which the start counts. */
  abstract start(controlPlanes: number): Promise<number>
  /** Returns the IDs of all processes of the cluster. It can send API requests, so call it outside a measurement. */
  abstract pids(): Promise<number[]>
  protected abstract connect(): ClientHttp2Session
  protected abstract destroy(): Promise<void>

  async remove(): Promise<void> {
    this.#session?.destroy()
    await this.destroy()
  }

  /** Sends an API request as the cluster's administrator. Rejects unless it succeeds. */
  request<T>(method: string, path: string, body?: unknown): Promise<T> {
    return new Promise((resolve, reject) => {
      const headers = { ':method': method, ':path': path, 'content-type': 'application/json', ...this.headers }
      const stream = this.#connected().request(headers, { endStream: body === undefined })
      const chunks: Buffer[] = []
      let status = 0
      stream.on('response', (headers) => {
        status = Number(headers[':status'])
      })
      stream.on('data', (chunk: Buffer) => chunks.push(chunk))
      stream.once('error', reject)
      stream.once('close', () => reject(new Error(`${method} ${path} was closed without a response`)))
      stream.once('end', () => {
        const text = Buffer.concat(chunks).toString()
        if (status >= 200 && status < 300) resolve(JSON.parse(text) as T)
        else reject(new Error(`${method} ${path} returned ${status}: ${text.slice(0, 200)}`))
      })
      if (body !== undefined) stream.end(JSON.stringify(body))
    })
  }

  #connected(): ClientHttp2Session {
    if (this.#session && !this.#session.destroyed && !this.#session.closed) return this.#session
    // The streams of a session report its errors too.
    this.#session = this.connect().on('error', () => undefined)
    return this.#session
  }
}

/** Removes the cluster when the work has finished or failed. */
export async function withCluster<T>(cluster: Cluster, work: (cluster: Cluster) => Promise<T>): Promise<T> {
  try {
    return await work(cluster)
  } finally {
    await cluster.remove()
  }
}
