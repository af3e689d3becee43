/**
 * Generates the key of the kubeconfig that users of a local or test cluster get. It is RSA, as in kind and minikube, because version 6 of
 * Java's fabric8 client reads no other type without an additional library.
 *
 * OpenSSL's RSA generator also searches for auxiliary primes, on one thread. Two plain random primes need a third of the CPU time and are
 * found in parallel. OpenSSL still generates them, and this module derives the other numbers of RFC 8017, section 3.2.
 */
import { createPrivateKey, createPublicKey, generatePrime } from 'node:crypto'
import type { Keys } from './key-pool.js'

const modulusBits = 2048
const e = 65_537n

/** Returns a new 2048-bit RSA key pair. */
export async function generateAdminKeys(): Promise<Keys> {
  const [p, q] = await Promise.all([randomPrime(), randomPrime()])
  const n = p * q
  const totient = (p - 1n) * (q - 1n)
  if (n.toString(2).length !== modulusBits || totient % e === 0n) return generateAdminKeys()
  const d = inverse(e, totient)
  const numbers = { n, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q, p) }
  const fields = Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, base64Url(value)]))
  const privateKey = createPrivateKey({ format: 'jwk', key: { kty: 'RSA', ...fields } })
  return { privateKey, publicKey: createPublicKey(privateKey) }
}

function randomPrime(): Promise<bigint> {
  return new Promise((resolve, reject) =>
    generatePrime(modulusBits / 2, { bigint: true }, (error, prime) => (error ? reject(error) : resolve(prime))),
  )
}

/** Returns the modular inverse, by the extended Euclidean algorithm. The arguments must be coprime. */
function inverse(value: bigint, modulus: bigint): bigint {
  let previous = { remainder: modulus, factor: 0n }
  let current = { remainder: value % modulus, factor: 1n }
  while (current.remainder !== 1n) {
    const quotient = previous.remainder / current.remainder
    const next = { remainder: previous.remainder % current.remainder, factor: previous.factor - quotient * current.factor }
    previous = current
    current = next
  }
  return (current.factor + modulus) % modulus
}

function base64Url(value: bigint): string {
  const hex = value.toString(16)
  return Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex').toString('base64url')
}
