/** The entry point of `quorate kube-scheduler` in a bundle of its own. */
import { kubeScheduler } from '../../components/kube-scheduler/main.js'
import { runCommand } from '../run-command.js'
import { runComponent } from '../run-component.js'

runCommand(([, ...flags]) => runComponent('kube-scheduler', kubeScheduler, flags))
