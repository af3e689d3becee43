/** The etcd that is installed on this machine. */
import { QuorateError } from '../../../../base/errors.js'
import { type EtcdVersion, etcdVersionOf } from '../../../../manifests/etcd.js'
import type { Platform } from '../../../home/platform.js'

/** Throws QuorateError with advice when there is no etcd that can be used. */
export function installedEtcd(platform: Platform, run: (program: string) => string, program = platform.findProgram('etcd')): EtcdVersion {
  if (program === undefined)
    throw new QuorateError('EtcdMissing', 'etcd is not installed: no etcd binary was found on the PATH', {
      remedy: platform.etcdAdvice,
    })
  let text: string
  try {
    text = run(program)
  } catch (error) {
    throw new QuorateError('EtcdUnusable', `${program} --version failed: ${(error as Error).message}`, { remedy: platform.etcdAdvice })
  }
  return etcdVersionOf(text, program, platform.etcdAdvice)
}
