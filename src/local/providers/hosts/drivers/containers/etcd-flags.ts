/** Checks the user's flags with the etcd of the node image, because the flags differ between its versions. */
import { QuorateError } from '../../../../../base/errors.js'
import type { ClusterSettings } from '../../../../config/layout/settings.js'
import type { Engine } from '../../../../engine/engine.js'

/** The exit code of Go's flag parser. */
const usageExitCode = 2

/** Throws QuorateError BadConfig. An upstream lab runs the etcd of its release, which is not in the image. */
export async function checkEtcdFlags(
  engine: Pick<Engine, 'run'>,
  image: string,
  { etcdArgs, upstream }: ClusterSettings = {},
): Promise<void> {
  if (!etcdArgs || upstream) return
  const flags = etcdArgs.map(({ name, value }) => `--${name}=${value}`)
  // With --version as the last flag, etcd exits after it has parsed the flags.
  const { code, stderr } = await engine.run(['run', '--rm', '--network=none', image, 'etcd', ...flags, '--version'])
  if (code === usageExitCode)
    throw new QuorateError('BadConfig', `the nodes' etcd rejects etcd.local.extraArgs: ${stderr.split('\n')[0]}`, {
      remedy: 'Correct or remove the flag in the kubeadmConfigPatches. No cluster was created.',
    })
}
