/**
 * The storage format of the allocated node ports: a core/v1 RangeAllocation, whose bitmap starts at the first port of its `range`. That
 * range can differ from the reader's --service-node-port-range.
 */

export interface PortRange {
  readonly first: number
  readonly last: number
}

/** Returns the stored value. Its range is widened to include the ports that were allocated from another range. */
export function encode(ports: ReadonlySet<number>, range: PortRange): Uint8Array {
  let { first, last } = range
  for (const port of ports) {
    first = Math.min(first, port)
    last = Math.max(last, port)
  }
  const bits = new Uint8Array(Math.ceil((last - first + 1) / 8))
  for (const port of ports) {
    const index = port - first
    bits[index >> 3] = (bits[index >> 3] ?? 0) | (1 << (index & 7))
  }
  const data = btoa(String.fromCharCode(...bits))
  return new TextEncoder().encode(
    JSON.stringify({ kind: 'RangeAllocation', apiVersion: 'v1', metadata: {}, range: `${first}-${last}`, data }),
  )
}

/** Returns the allocated ports. An unreadable value counts as empty, and the repair loop rebuilds it from the Services. */
export function decode(value: Uint8Array | undefined): Set<number> {
  const ports = new Set<number>()
  if (!value) return ports
  try {
    const { range, data } = JSON.parse(new TextDecoder().decode(value)) as { range: string; data: string }
    const first = Number.parseInt(range, 10)
    const bytes = atob(data)
    for (let index = 0; index < bytes.length * 8 && first + index <= 65535; index++)
      if (bytes.charCodeAt(index >> 3) & (1 << (index & 7))) ports.add(first + index)
    return ports
  } catch {
    return new Set()
  }
}
