import { type CaSpec, caSpecs, isOwn, leaves, type LeafSpec } from '../../certs/specs.js'
import type { Phase } from '../phase.js'
import { certificatesOf, type InitContext, ownerOf } from './context.js'

/** As in kubeadm, each CA is followed by the certificates that it signs. */
export const certsPhase: Phase<InitContext> = {
  name: 'certs',
  description: 'Generate the certificates and keys of the control plane',
  run: ({ cluster, print }) => print(`[certs] Using certificateDir folder "${cluster.certificatesDir}"`),
  phases: [
    ...caSpecs.flatMap((authority) => [
      caPhase(authority),
      ...leaves.filter((leaf) => leaf.authority === authority.name).map((leaf) => leafPhase(leaf)),
    ]),
    {
      name: 'sa',
      description: 'Generate the key pair that signs ServiceAccount tokens',
      async run(context) {
        const outcome = await certificatesOf(context).ensureServiceAccountKey()
        context.print(outcome === 'made' ? '[certs] Generating "sa" key and public key' : '[certs] Using the existing "sa" key')
      },
    },
  ],
}

function caPhase(spec: CaSpec): Phase<InitContext> {
  return {
    name: spec.name,
    description: `Generate ${spec.purpose}`,
    when: ({ cluster }) => isOwn(spec.name, cluster),
    async run(context) {
      const outcome = await certificatesOf(context).ensureCa(spec)
      context.print(
        outcome === 'made'
          ? `[certs] Generating "${spec.file}" certificate and key`
          : `[certs] Using existing ${spec.file} certificate authority`,
      )
    },
  }
}

function leafPhase(spec: LeafSpec): Phase<InitContext> {
  return {
    name: spec.name,
    description: `Generate the certificate for ${spec.purpose}`,
    when: ({ cluster }) => isOwn(spec.authority, cluster),
    async run(context) {
      const outcome = await certificatesOf(context).ensureLeaf(spec, ownerOf(context))
      if (outcome === 'kept') return context.print(`[certs] Using existing ${spec.file} certificate and key on disk`)
      context.print(`[certs] Generating "${spec.file}" certificate and key`)
      const { dnsNames = [], ipAddresses = [] } = spec.leaf(ownerOf(context))
      if (dnsNames.length > 0)
        context.print(
          `[certs] ${spec.file} serving cert is signed for DNS names [${dnsNames.join(' ')}] and IPs [${ipAddresses.join(' ')}]`,
        )
    },
  }
}
