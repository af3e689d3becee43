/** OpenAPI types that are not API kinds. */
import type { JsonSchema } from './type-schemas.js'

const versionMembers: Readonly<Record<string, string>> = {
  major: 'Major version of Kubernetes that the API server implements.',
  minor: 'Minor version of Kubernetes that the API server implements.',
  gitVersion: 'Full version of the API server, such as v1.37.0.',
  gitCommit: 'Git commit that the API server was built from.',
  gitTreeState: 'Whether the source tree had uncommitted changes at build time: clean or dirty.',
  buildDate: 'Time when the API server was built.',
  goVersion: 'Go version that the API server was built with. Empty in Quorate, which runs on Node.js.',
  compiler: 'Compiler or runtime of the API server. Quorate reports node.',
  platform: 'Operating system and CPU architecture of the API server, such as linux/amd64.',
}
const compatibilityMembers: Readonly<Record<string, string>> = {
  emulationMajor: 'Major version of Kubernetes that the API server emulates.',
  emulationMinor: 'Minor version of Kubernetes that the API server emulates.',
  minCompatibilityMajor: 'Major version of the oldest Kubernetes release that the API server is compatible with.',
  minCompatibilityMinor: 'Minor version of the oldest Kubernetes release that the API server is compatible with.',
}
const texts = (members: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(members).map(([name, description]) => [name, { description, type: 'string' }]))

export const otherTypes: Readonly<Record<'Patch' | 'Info', { readonly id: string; readonly schema: JsonSchema }>> = {
  Patch: {
    id: 'io.k8s.apimachinery.pkg.apis.meta.v1.Patch',
    schema: { description: 'The body of a PATCH request. The Content-Type header specifies the patch format.', type: 'object' },
  },
  Info: {
    id: 'io.k8s.apimachinery.pkg.version.Info',
    schema: {
      description: 'Version and build information of the API server.',
      type: 'object',
      properties: texts({ ...versionMembers, ...compatibilityMembers }),
      required: Object.keys(versionMembers),
    },
  },
}
