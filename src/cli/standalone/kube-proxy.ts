/** The entry point of `quorate kube-proxy` in a bundle of its own. */
import { kubeProxy } from '../../components/kube-proxy/main.js'
import { runCommand } from '../run-command.js'
import { runComponent } from '../run-component.js'

runCommand(([, ...flags]) => runComponent('kube-proxy', kubeProxy, flags))
