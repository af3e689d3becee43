/** This name suffix is reserved for admission configurations that the API server loads from files (KEP-5793). */
import type { KubeObject } from '../../object.js'

const suffix = '.static.k8s.io'

export const reservedNameWarnings = ({ metadata: { name = '' } }: KubeObject): string[] =>
  name.endsWith(suffix)
    ? [
        `metadata.name: names ending with "${suffix}" are reserved for static manifest-based configurations and cannot be managed via the API`,
      ]
    : []
