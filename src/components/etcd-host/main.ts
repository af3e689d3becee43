/** `quorate etcd-host` runs the host's etcd as a component. It passes all flags through, with paths mapped into the node's root. */
import { type ComponentMain, running } from '../../node/components/component.js'
import { etcdHelp, startEtcd } from '../../node/etcd-process.js'

export const etcdHost: ComponentMain = {
  name: 'etcd-host',
  help: () => etcdHelp() ?? 'etcd is not installed\n',
  start: (argv, deps) => running(async (fail) => startEtcd(argv, deps, fail)),
}
