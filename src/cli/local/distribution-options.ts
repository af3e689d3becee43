import { type Command, Option } from 'commander'
import { kubernetesMinor } from '../../api/version.js'
import { distributions } from '../../local/upstream/release.js'

/**
 * Adds the flags that choose the distribution. Commander does not read their variables, which must not count as flags.
 * `versionGroup` is the heading of --kubernetes-version in the help, if it differs from that of the other flags.
 */
export function withDistributionOptions(command: Command, versionGroup?: string): Command {
  const version = new Option(
    '--kubernetes-version <version>',
    `Upstream Kubernetes version to download and run, such as 1.34 or v1.34.3. Implies --distribution upstream (default: $QUORATE_KUBERNETES_VERSION, or 1.${kubernetesMinor})`,
  )
  return command
    .addOption(
      new Option(
        '--distribution <name>',
        "Components to run: Quorate's own, or the official binaries of Kubernetes and etcd (default: $QUORATE_DISTRIBUTION, or quorate)",
      ).choices(distributions),
    )
    .addOption(versionGroup === undefined ? version : version.helpGroup(versionGroup))
    .option(
      '--kubernetes-dir <dir>',
      'Directory with upstream binaries to use instead of a download. Implies --distribution upstream (default: $QUORATE_KUBERNETES_DIR)',
    )
}
