/** `quorate etcd-host` runs the host's etcd as a component. It passes all flags through, with paths mapped into the node's root. */
import { type ComponentMain, running } from '../../component-base/components/component.js'
import { etcdHelp, startEtcd } from '../../component-base/etcd-process.js'

const introduction = `Run the etcd binary that is installed on this host.
All flags are passed to etcd.

Usage:
  quorate etcd-host [etcd flags]

Example:
  quorate etcd-host --data-dir=/var/lib/etcd
`

export const etcdHost: ComponentMain = {
  name: 'etcd-host',
  help: () => `${introduction}\n${etcdHelp() ?? 'etcd is not installed, so its flags cannot be listed.\n'}`,
  start: (argv, deps) => running(async (fail) => startEtcd(argv, deps, fail)),
}
