/** The entry point of `quorate lb` in a bundle of its own. */
import { lb } from '../../components/lb/main.js'
import { runCommand } from '../run-command.js'
import { runComponent } from '../run-component.js'

runCommand(([, ...flags]) => runComponent('lb', lb, flags))
