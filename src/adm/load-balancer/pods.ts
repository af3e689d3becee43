/** A program of somebody else's image as a static pod in the network of its node, with one file of configuration. */
import { manifestText } from '../../manifests/static-pod.js'
import { manifestDirectory } from '../manifests/manifests.js'
import type { ConfigFile } from './files.js'

interface FilePodOptions {
  readonly name: string
  readonly image: string
  /** Where the file is on the node, and where the program looks for it. */
  readonly file: string
  readonly at: string
  readonly capabilities?: readonly string[]
}

export function nodeFilePod({ name, image, file, at, capabilities }: FilePodOptions): ConfigFile {
  const text = manifestText({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'kube-system' },
    spec: {
      containers: [
        {
          name,
          image,
          ...(capabilities ? { securityContext: { capabilities: { add: capabilities } } } : {}),
          volumeMounts: [{ name: 'config', mountPath: at, readOnly: true }],
        },
      ],
      hostNetwork: true,
      priorityClassName: 'system-node-critical',
      volumes: [{ name: 'config', hostPath: { path: file, type: 'File' } }],
    },
  })
  return { path: `${manifestDirectory}/${name}.yaml`, text }
}
