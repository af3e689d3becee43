/**
 * kubeadm's feature gates (v1.36). What they switch is settled here, so each has the values that mean what is done anyway; another one is
 * refused instead of ignored.
 */
import type { FieldError } from '../../api/status.js'
import { wrong } from './rules.js'

const possible: Readonly<Record<string, readonly boolean[]>> = {
  ControlPlaneKubeletLocalMode: [true],
  NodeLocalCRISocket: [true],
  // The old way to say encryptionAlgorithm: ECDSA-P256.
  PublicKeysECDSA: [true, false],
  RootlessControlPlane: [false],
  WaitForAllControlPlaneComponents: [true],
}

export function featureGateFaults(gates: Readonly<Record<string, boolean>> = {}): FieldError[] {
  return Object.entries(gates).flatMap(([name, value]) => {
    const values = Object.hasOwn(possible, name) ? possible[name] : undefined
    if (values?.includes(value)) return []
    const detail = values
      ? `only ${String(values[0])} is supported`
      : `unknown feature gate (known gates: ${Object.keys(possible).join(', ')})`
    return [wrong(`featureGates[${name}]`, value, detail)]
  })
}
