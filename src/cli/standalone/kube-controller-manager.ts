/** The entry point of `quorate kube-controller-manager` in a bundle of its own. */
import { kubeControllerManager } from '../../components/kube-controller-manager/main.js'
import { runCommand } from '../run-command.js'
import { runComponent } from '../run-component.js'

runCommand(([, ...flags]) => runComponent('kube-controller-manager', kubeControllerManager, flags))
