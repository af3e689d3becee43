/** `quorate version` prints the versions of Quorate and of the Kubernetes API. */
import { type Command, Option } from 'commander'
import { packageDigest, runningPackage } from '../adm/provider/build-digest.js'
import { writeYaml } from '../api/codec/yaml/write-yaml.js'
import { buildId, gitVersion, packageVersion, platformName } from '../api/version.js'
import { withExamples } from '../component-base/help-examples.js'

export function addVersion(program: Command): void {
  const version = program
    .command('version')
    .description('Print the Quorate and Kubernetes API versions')
    .addOption(
      new Option('-o, --output <format>', 'Output format, where "short" is only the Kubernetes version').choices(['short', 'json', 'yaml']),
    )
    .action(({ output }: { output?: 'short' | 'json' | 'yaml' }) => console.log(versionText(output)))
  withExamples(version, [
    ['quorate version', 'Print both versions. The Kubernetes version ends with the build ID'],
    ['quorate version -o short', 'Print only the Kubernetes version'],
  ])
}

/** The JSON and YAML forms follow kubectl and kubeadm, and add Quorate's own version. */
function versionText(output: 'short' | 'json' | 'yaml' | undefined): string {
  if (output === undefined) return `quorate ${packageVersion} (Kubernetes ${gitVersion})`
  if (output === 'short') return gitVersion
  const [, major, minor] = /^v(\d+)\.(\d+)/.exec(gitVersion) ?? []
  const all = {
    version: packageVersion,
    build: packageDigest(runningPackage()),
    buildId,
    gitVersion,
    clientVersion: { major, minor, gitVersion, platform: platformName },
  }
  return output === 'json' ? JSON.stringify(all) : writeYaml(all).trimEnd()
}
