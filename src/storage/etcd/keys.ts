/** Encodes keys and range ends for the etcd API. */
export function keyBytes(text: string): Buffer {
  return Buffer.from(text)
}

export function keyText(bytes: Uint8Array): string {
  return (Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes)).toString()
}

/** The first key after this one. */
export function afterKey(text: string): Buffer {
  return Buffer.from(`${text}\0`)
}

/** Returns the end of the range of keys with this prefix. As in etcd, a zero byte means no upper bound. */
export function rangeEnd(prefix: string): Buffer {
  const bytes = Buffer.from(prefix)
  for (let at = bytes.length - 1; at >= 0; at--) {
    const byte = bytes[at] as number
    if (byte < 0xff) return Buffer.concat([bytes.subarray(0, at), Buffer.from([byte + 1])])
  }
  return Buffer.from([0])
}
