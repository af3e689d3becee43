/** Generates keys concurrently and ahead of use, because an RSA key takes a quarter of a second of CPU time. */
import { generateKeyPair as generateKeyPairWithCallback, type KeyObject } from 'node:crypto'
import { promisify } from 'node:util'

/** kubeadm's encryptionAlgorithm. */
export type KeyAlgorithm = 'ECDSA-P256' | 'ECDSA-P384' | 'RSA-2048' | 'RSA-3072' | 'RSA-4096'

export interface Keys {
  readonly publicKey: KeyObject
  readonly privateKey: KeyObject
}

const generateKeyPair = promisify(generateKeyPairWithCallback)
/** The size of Node's thread pool. */
const aheadMax = 4

export function generateKeys(algorithm: KeyAlgorithm): Promise<Keys> {
  const [family, size] = algorithm.split('-')
  if (family === 'RSA') return generateKeyPair('rsa', { modulusLength: Number(size) })
  return generateKeyPair('ec', { namedCurve: size === 'P384' ? 'P-384' : 'P-256' })
}

/** Pregenerates up to `count` keys, starting at the first `take`. Additional keys are generated on demand. */
export class KeyPool {
  readonly #algorithm: KeyAlgorithm
  readonly #made: Promise<Keys>[] = []
  #left: number

  constructor(algorithm: KeyAlgorithm, count: number) {
    this.#algorithm = algorithm
    this.#left = count
  }

  take(): Promise<Keys> {
    while (this.#left > 0 && this.#made.length < aheadMax) {
      this.#left--
      this.#made.push(generateKeys(this.#algorithm))
    }
    return this.#made.shift() ?? generateKeys(this.#algorithm)
  }
}
