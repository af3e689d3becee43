/** The API server's client certificates. As upstream, new connections use a renewed certificate without a restart. */
import type { ChannelTls } from '../../base/node/grpc/channel.js'
import type { HostedDeps } from '../../client/hosted.js'
import { currentPair } from '../../client/kubeconfig/client-pair.js'
import { readFlagFile } from '../../component-base/flags/flag-files.js'
import type { Flags } from '../../component-base/flags/flags.js'
import type { KeyPair } from '../../pki/certificates.js'
import { keyPairError } from '../../pki/key-pair.js'

type Deps = Pick<HostedDeps, 'clock' | 'logger' | 'resolvePath'>

/** Returns a getter for the pair in the files of two flags. There is no pair unless both flags are set. */
export function clientPair(flags: Flags, certFlag: string, keyFlag: string, deps: Deps): () => KeyPair | undefined {
  const names = [certFlag, keyFlag]
  const readFiles = (): KeyPair | undefined => {
    const [cert, key] = names.map((name) => readFlagFile(flags, name, deps.resolvePath))
    return cert && key ? { cert, key } : undefined
  }
  const read = (): KeyPair | undefined => {
    const renewed = readFiles()
    // The two files are not replaced at the same instant.
    const problem = renewed && keyPairError(renewed.cert, renewed.key)
    if (problem) throw new Error(problem)
    return renewed
  }
  const pair = readFiles()
  return currentPair({ pair, read, files: pair ? names.map((name) => deps.resolvePath(flags.string(name))) : [] }, deps)
}

/** Returns the TLS settings for etcd. The store reads the properties each time that it connects. */
export function etcdTls(flags: Flags, deps: Deps): ChannelTls {
  const [ca, cert, key] = ['etcd-cafile', 'etcd-certfile', 'etcd-keyfile'].map((name) => readFlagFile(flags, name, deps.resolvePath))
  const pair = clientPair(flags, 'etcd-certfile', 'etcd-keyfile', deps)
  return {
    ca,
    get cert() {
      return pair()?.cert ?? cert
    },
    get key() {
      return pair()?.key ?? key
    },
  }
}
