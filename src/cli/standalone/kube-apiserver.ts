/** The entry point of `quorate kube-apiserver` in a bundle of its own. */
import { kubeApiserver } from '../../components/kube-apiserver/main.js'
import { runCommand } from '../run-command.js'
import { runComponent } from '../run-component.js'

runCommand(([, ...flags]) => runComponent('kube-apiserver', kubeApiserver, flags))
