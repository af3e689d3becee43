/** The entry point of `quorate virtual-ip` in a bundle of its own. */
import { virtualIp } from '../../components/virtual-ip/main.js'
import { runCommand } from '../run-command.js'
import { runComponent } from '../run-component.js'

runCommand(([, ...flags]) => runComponent('virtual-ip', virtualIp, flags))
