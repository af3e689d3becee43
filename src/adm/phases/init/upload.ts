import { QuorateError } from '../../../base/errors.js'
import { resources } from '../../../client/resources.js'
import type { Secret } from '../../../api/types/core-v1.js'
import type { Document } from '../../../kubelet/configuration/read.js'
import { published, bootstrappers, group, head } from '../../../manifests/bootstrap-objects.js'
import { withSkippedAddons } from '../../config/addons.js'
import { kubeletConfiguration, kubeletConfigurationText } from '../../kubelet/config.js'
import { type AppliedConfiguration, withRecord } from '../../objects/applied.js'
import { tokenSecret } from '../../objects/bootstrap-token.js'
import { ensureObjects } from '../../objects/ensure.js'
import { kubeadmCertsObjects, sharedCertificatesTtl } from '../../objects/kubeadm-certs.js'
import { kubeadmConfigObjects } from '../../objects/kubeadm-config.js'
import { networkReaderObjects } from '../../objects/network-backend.js'
import { generateCertificateKey, generateToken } from '../../tokens/token.js'
import type { Phase } from '../phase.js'
import { uploadEndpointPhase } from './endpoint.js'
import type { InitContext } from './context.js'

export const uploadConfigPhase: Phase<InitContext> = {
  name: 'upload-config',
  description: 'Upload the kubeadm and kubelet configuration to a ConfigMap',
  phases: [
    {
      name: 'kubeadm',
      description: 'Upload the kubeadm ClusterConfiguration to a ConfigMap',
      async run(context) {
        context.print('[upload-config] Storing the configuration used in ConfigMap "kubeadm-config" in the "kube-system" Namespace')
        await ensureObjects(await context.client(), [...kubeadmConfigObjects(withSkippedAddons(context)), ...networkReaderObjects()])
      },
    },
    {
      name: 'kubelet',
      description: 'Upload the kubelet component config to a ConfigMap',
      run: (context) =>
        uploadKubeletConfiguration(context, kubeletConfiguration(context.cluster, context.kubelet), { given: context.kubelet ?? {} }),
    },
    uploadEndpointPhase,
  ],
}

export async function uploadKubeletConfiguration(
  { print, client }: InitContext,
  configuration: Document,
  record: AppliedConfiguration | undefined,
): Promise<void> {
  print('[kubelet] Creating a ConfigMap "kubelet-config" in namespace kube-system with the configuration for the kubelets in the cluster')
  const object = { ...head('v1', 'ConfigMap', 'kubelet-config', 'kube-system'), data: { kubelet: kubeletConfigurationText(configuration) } }
  const to = [group('system:nodes'), group(bootstrappers)]
  await ensureObjects(await client(), published('kubeadm:kubelet-config', { object: record ? withRecord(object, record) : object, to }))
}

export const uploadCertsPhase: Phase<InitContext> = {
  name: 'upload-certs',
  description: 'Upload the shared certificates to the kubeadm-certs Secret',
  async run(context) {
    const { print, cluster, files, init, nowMs } = context
    if (!context.uploadCerts) return print('[upload-certs] Skipping phase. Please see --upload-certs')
    const client = await context.client()
    const keyHex = init.certificateKey ?? generateCertificateKey()
    const description = 'Proxy for managing TTL for the kubeadm-certs secret'
    const proxy = { token: generateToken(), description, ttl: sharedCertificatesTtl, usages: [], groups: [] }
    const owner = await client.resource<Secret>(resources.secrets).create(tokenSecret(proxy, nowMs))
    const { name = '', uid } = owner.metadata
    if (!uid) throw new QuorateError('NotStored', 'the API server returned no UID for the bootstrap token Secret')
    print('[upload-certs] Storing the certificates in Secret "kubeadm-certs" in the "kube-system" Namespace')
    await ensureObjects(client, kubeadmCertsObjects(cluster, files, { keyHex, owner: { name, uid } }))
    context.certificateKey = keyHex
    if (!context.withheld?.certificateKey) print(`[upload-certs] Using certificate key:\n${keyHex}`)
  },
}
