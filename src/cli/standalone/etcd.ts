/** The entry point of `quorate etcd` in a bundle of its own. */
import { etcd } from '../../components/etcd/main.js'
import { runCommand } from '../run-command.js'
import { runComponent } from '../run-component.js'

runCommand(([, ...flags]) => runComponent('etcd', etcd, flags))
