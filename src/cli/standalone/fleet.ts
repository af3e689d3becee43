/** The entry point of `quorate fleet` in a bundle of its own. */
import { fleet } from '../../components/fleet/main.js'
import { runCommand } from '../run-command.js'
import { runComponent } from '../run-component.js'

runCommand(([, ...flags]) => runComponent('fleet', fleet, flags))
