/**
 * Returns the host to pass to `Server.listen` for a component's bind address. In Go, and so in Kubernetes, 0.0.0.0 means every address of
 * both IP families. Node.js does that only without a host, and then falls back to IPv4 on a kernel without IPv6.
 */
export function listenHost(bindAddress: string | undefined): string | undefined {
  return bindAddress === '0.0.0.0' ? undefined : bindAddress
}

/** Returns a client's address without the prefix that a listener for both families adds to an IPv4 address. */
export function unmappedAddress(address: string): string {
  return address.startsWith('::ffff:') ? address.slice('::ffff:'.length) : address
}
