/** Loads the staticManifestsDir of a webhook or policy plugin, and reloads it when its files change. */
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { type ManifestFile, parseManifests } from '../../apiserver/admission/static-manifests/parse-manifests.js'
import type { StaticManifests } from '../../apiserver/admission/static-manifests/static-manifests.js'
import type { ConfigKind } from '../../apiserver/config-file/config-file.js'
import { object, text, type ValueOf } from '../../apiserver/config-file/shape.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { watchFile } from '../../base/node/watched-file.js'
import type { HostedDeps } from '../../client/hosted.js'
import { readFlagPath } from '../../component-base/flags/flag-files.js'

const flag = 'admission-control-config-file'
const shape = object({ staticManifestsDir: text, kubeConfigFile: text })
type Settings = ValueOf<typeof shape>

export interface ManifestPlugin {
  readonly configuration: ConfigKind<Settings>
  readonly kinds: readonly string[]
}

function plugin(kind: string, ...kinds: readonly string[]): ManifestPlugin {
  return { configuration: { apiVersions: ['apiserver.config.k8s.io/v1'], kind, read: shape }, kinds }
}

/** The plugins that take static manifests, by name. */
export const manifestPlugins: ReadonlyMap<string, ManifestPlugin> = new Map([
  ['MutatingAdmissionWebhook', plugin('WebhookAdmissionConfiguration', 'MutatingWebhookConfiguration')],
  ['ValidatingAdmissionWebhook', plugin('WebhookAdmissionConfiguration', 'ValidatingWebhookConfiguration')],
  ...['MutatingAdmissionPolicy', 'ValidatingAdmissionPolicy'].map(
    (name) => [name, plugin(`${name}Configuration`, name, `${name}Binding`)] as const,
  ),
])

function readFiles(directory: string): ManifestFile[] {
  const names = readdirSync(directory).filter((name) => /\.(ya?ml|json)$/i.test(name))
  const paths = names.sort().map((name) => join(directory, name))
  return paths.filter((path) => statSync(path).isFile()).map((path) => ({ path, text: readFlagPath(flag, path) }))
}

/** Adds the directory's objects to `into`. Returns a function that stops the reloading. `source` names the configuration in errors. */
export function followManifests(
  { kinds }: ManifestPlugin,
  { staticManifestsDir, kubeConfigFile }: Settings,
  { source, into }: { readonly source: string; readonly into: StaticManifests },
  { clock, logger, resolvePath }: HostedDeps,
): () => void {
  const reject = (problem: string, remedy: string) => new QuorateError('BadConfiguration', `${source}: ${problem}`, { remedy })
  if (kubeConfigFile)
    throw reject('kubeConfigFile is not supported', 'Remove the field. Quorate sends no credentials to admission webhooks.')
  if (!staticManifestsDir) return () => undefined
  if (!staticManifestsDir.startsWith('/')) throw reject('staticManifestsDir is a relative path', 'Specify an absolute path.')
  const path = resolvePath(staticManifestsDir)
  const readDirectory = () => JSON.stringify(readFiles(path))
  const apply = (files: string) => into.replace(parseManifests(JSON.parse(files) as ManifestFile[], kinds))
  let first: string
  try {
    first = readDirectory()
  } catch (error) {
    throw reject(
      `cannot read staticManifestsDir: ${messageOf(error)}`,
      'Create the directory, and mount it if the API server runs in a pod.',
    )
  }
  apply(first)
  return watchFile({ path, flag, clock, logger, readDirectory, apply }, first)
}
