/** The entry point of `quorate network` in a bundle of its own. */
import { network } from '../../components/network/main.js'
import { runCommand } from '../run-command.js'
import { runComponent } from '../run-component.js'

runCommand(([, ...flags]) => runComponent('network', network, flags))
