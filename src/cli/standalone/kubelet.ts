/** The entry point of `quorate kubelet` in a bundle of its own. It includes the other components, which a kubelet can run in its process. */
import { runNamedComponent } from '../component-command.js'
import { runCommand } from '../run-command.js'

runCommand(([, ...flags]) => runNamedComponent('kubelet', flags))
