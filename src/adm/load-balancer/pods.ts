/** Builds a static pod that runs a third-party image in the host network, with one configuration file. */
import { manifestText } from '../../manifests/static-pod.js'
import { manifestPath } from '../manifests/manifests.js'

export interface ConfigFile {
  readonly path: string
  readonly text: string
}

interface FilePodOptions {
  readonly name: string
  readonly image: string
  /** The path of the file on the host. `at` is its path in the container. */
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
  return { path: manifestPath(name), text }
}
