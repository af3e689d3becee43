/** The entry point of `quorate coredns` in a bundle of its own. */
import { coredns } from '../../components/coredns/main.js'
import { runCommand } from '../run-command.js'
import { runComponent } from '../run-component.js'

runCommand(([, ...flags]) => runComponent('coredns', coredns, flags))
