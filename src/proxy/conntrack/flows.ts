/** Parses the output of `conntrack -L` and finds the stale flows. */

export interface Flow {
  readonly source: string
  readonly destination: string
  readonly sourcePort: string
  readonly port: string
  /** The source of replies. It is the endpoint after DNAT, and otherwise the original destination. */
  readonly answerer: string
  readonly answererPort: string
}

/** Parses UDP flows, and skips all other lines. */
export function flowsOf(output: string): Flow[] {
  return output.split('\n').flatMap((line) => {
    const [source, answerer] = valuesOf(line, 'src')
    const [destination] = valuesOf(line, 'dst')
    const [sourcePort, answererPort] = valuesOf(line, 'sport')
    const [port] = valuesOf(line, 'dport')
    if (!source || !answerer || !destination || !sourcePort || !answererPort || !port) return []
    return [{ source, destination, sourcePort, port, answerer, answererPort }]
  })
}

function valuesOf(line: string, key: string): string[] {
  const values: string[] = []
  for (const word of line.split(' ')) if (word.startsWith(`${key}=`)) values.push(word.slice(key.length + 1))
  return values
}

/** Maps each destination ("IP . PORT", or "PORT" for a NodePort) to its endpoints ("IP . PORT"). */
export type LiveEndpoints = ReadonlyMap<string, ReadonlySet<string>>

/**
 * Returns the flows that go to a removed endpoint, or that began before their Service had an endpoint. UDP has no connection teardown, so a
 * client that keeps its source port would keep using the old translation.
 */
export function staleFlows(flows: readonly Flow[], live: LiveEndpoints, nodeIps: ReadonlySet<string>): Flow[] {
  return flows.filter((flow) => {
    const translated = flow.answerer !== flow.destination || flow.answererPort !== flow.port
    const endpoints =
      live.get(`${flow.destination} . ${flow.port}`) ?? (translated || nodeIps.has(flow.destination) ? live.get(flow.port) : undefined)
    if (!endpoints) return false
    return translated ? !endpoints.has(`${flow.answerer} . ${flow.answererPort}`) : endpoints.size > 0
  })
}
