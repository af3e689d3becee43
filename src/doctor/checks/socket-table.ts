/** Parses the kernel's socket tables, /proc/net/tcp and /proc/net/tcp6. */

/** A TCP socket that accepts connections. */
export interface Listener {
  readonly port: number
  /** True if the socket is bound to a loopback address, where a Service cannot reach it. */
  readonly isLoopback: boolean
  readonly inode: string
}

/** The kernel's code for the state LISTEN. */
export const listenState = '0A'
/** Matches 127.0.0.0/8, the same range mapped to IPv6, and ::1. The tables write addresses as little-endian 32-bit words. */
const loopback = /^((0{16}FFFF0000)?.{6}7F|0{24}01000000)$/

export function listenersOf(table: string): readonly Listener[] {
  return table.split('\n').flatMap((line) => {
    const [, local = '', , state, , , , , , inode = ''] = line.trim().split(/\s+/)
    const [address = '', port = ''] = local.split(':')
    return state === listenState ? [{ port: Number.parseInt(port, 16), isLoopback: loopback.test(address), inode }] : []
  })
}
