/** Reads the Corefile of a CoreDNS workload from its ConfigMap. */
import { flagsIn } from '../../../../base/flags-in.js'
import { type Directive, parseCorefile, type ServerBlock } from '../../../../dns/corefile/corefile.js'
import { CorefileError } from '../../../../dns/corefile/error.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import type { Mistake } from '../../../findings/conclusion.js'
import { type Addon, argvOf, isQuorateImage } from './addons.js'
import type { ConfigMapFile } from './file-patch.js'
import { flagReference, invalidFile, mountedFile } from './mounted-file.js'

export interface Corefile extends ConfigMapFile {
  readonly blocks: readonly ServerBlock[]
  /** True if the Corefile imports files, which can add plugins and server blocks. */
  readonly hasImports: boolean
}

/** Returns the parsed Corefile, or the mistake that explains why CoreDNS cannot read it, or neither if its content is unknown. */
export async function corefileOf(cluster: Snapshot, addon: Addon): Promise<{ corefile?: Corefile; mistake?: Mistake | undefined }> {
  const flags = flagsIn(argvOf(addon))
  const path = flags.get('conf')
  if (!path) return {}
  const reference = flagReference(addon, '-conf', path, (key) => /corefile/i.test(key))
  const { file, mistake } = await mountedFile(cluster, addon, reference)
  if (!file) return { mistake }
  let hasImports = false
  try {
    const blocks = parseCorefile({
      file: file.key,
      text: file.text,
      port: Number(flags.get('dns.port') ?? flags.get('p') ?? 53),
      environment: (variable) => addon.container.env?.find(({ name }) => name === variable)?.value,
      readFiles(pattern) {
        hasImports = true
        return [{ file: pattern, text: '' }]
      },
    })
    return { corefile: { ...file, blocks, hasImports } }
  } catch (error) {
    if (!(error instanceof CorefileError)) throw error
    // Report nothing if in doubt: upstream's CoreDNS has more protocols than this parser, and its variables can come from other objects.
    if (!isQuorateImage(addon) && (error.message.includes('not implemented') || /\{[$%]/.test(file.text))) return {}
    return { mistake: invalidFile(addon, file, error.message.replace(/\S+:(\d+) - (Error during parsing|Syntax error): /, 'line $1: ')) }
  }
}

export const directivesNamed = ({ blocks }: Corefile, name: string): readonly Directive[] =>
  blocks.flatMap(({ directives }) => directives.filter((directive) => directive.name === name))

/** Returns whether CoreDNS sends queries to the servers in its pod's resolv.conf. */
export const forwardsToResolvConf = (corefile: Corefile): boolean =>
  directivesNamed(corefile, 'forward').some(({ args }) => args.includes('/etc/resolv.conf'))
