/** Builds the pause image for pod sandboxes, so that a node needs no registry for it. */
import { makeImage } from './image-archive.js'

export const pauseName = 'registry.k8s.io/pause:3.10'

/** Whether the pause program is built in for this CPU architecture. Other architectures must pull the image. */
export const hasPauseImage = process.arch === 'x64'

/** Returns the image's archive. Its program sleeps until SIGTERM or SIGINT, and lets the kernel reap its children. */
export function pauseImage(name = pauseName): Uint8Array {
  if (process.arch !== 'x64') throw new Error(`Quorate has no built-in pause image for the ${process.arch} architecture`)
  return makeImage(name, { files: [{ path: 'pause', content: pauseProgram(), mode: 0o755 }], entrypoint: ['/pause'], user: '65535:65535' })
}

/**
 * Returns an x86-64 ELF executable. It calls rt_sigaction(SIGCHLD, SIG_IGN), so that the kernel reaps its children. It then blocks SIGTERM
 * and SIGINT, which PID 1 would otherwise not receive, waits for one of them, and exits.
 */
function pauseProgram(): Uint8Array {
  const address = 0x400000
  const head = 64 + 56
  const ignoreChildren = 'b80d000000' + 'bf11000000' + 'be00000000' + '31d2' + '41ba08000000' + '0f05'
  const block = 'b80e000000' + '31ff' + 'be00000000' + '0f05'
  const wait = 'b880000000' + 'bf00000000' + '31f6' + '0f05' + '85c0' + '78ee'
  const exit = 'b8e7000000' + '31ff' + '0f05'
  const code = Buffer.from(ignoreChildren + block + wait + exit, 'hex')
  const actionAt = head + Math.ceil(code.length / 8) * 8
  const signalsAt = actionAt + 24
  code.writeUInt32LE(address + actionAt, 11)
  for (const operandAt of [ignoreChildren.length / 2 + 8, (ignoreChildren + block).length / 2 + 6])
    code.writeUInt32LE(address + signalsAt, operandAt)
  const file = Buffer.alloc(actionAt + 32)
  file.set([0x7f, 0x45, 0x4c, 0x46, 2, 1, 1])
  file.writeUInt16LE(2, 16)
  file.writeUInt16LE(62, 18)
  file.writeUInt32LE(1, 20)
  file.writeBigUInt64LE(BigInt(address + head), 24)
  file.writeBigUInt64LE(64n, 32)
  file.writeUInt16LE(64, 52)
  file.writeUInt16LE(56, 54)
  file.writeUInt16LE(1, 56)
  // One segment: the whole file, readable and executable.
  file.writeUInt32LE(1, 64)
  file.writeUInt32LE(5, 68)
  file.writeBigUInt64LE(BigInt(address), 80)
  file.writeBigUInt64LE(BigInt(address), 88)
  file.writeBigUInt64LE(BigInt(file.length), 96)
  file.writeBigUInt64LE(BigInt(file.length), 104)
  file.writeBigUInt64LE(0x1000n, 112)
  file.set(code, head)
  // struct sigaction's handler: SIG_IGN.
  file.writeBigUInt64LE(1n, actionAt)
  // The unused mask field of struct sigaction doubles as the set of signals to wait for.
  file.writeBigUInt64LE((1n << 14n) | (1n << 1n), signalsAt)
  return file
}
