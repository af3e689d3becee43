import { controlPlaneComponents } from '../../../manifests/control-plane.js'
import { recordConfiguration } from '../../manifests/applied.js'
import { componentPod, isNewPod, manifestDirectory, memberPod, writePod } from '../../manifests/manifests.js'
import type { Phase } from '../phase.js'
import { type InitContext, ownerOf, patched } from './context.js'

export const etcdPhase: Phase<InitContext> = {
  name: 'etcd',
  description: 'Generate the static Pod manifest file for local etcd',
  when: ({ cluster }) => cluster.etcd.local !== undefined,
  phases: [
    {
      name: 'local',
      description: 'Generate the static Pod manifest file for a local, single-member etcd cluster',
      run(context) {
        context.print(`[etcd] Creating static Pod manifest for local etcd in "${manifestDirectory}"`)
        const pod = memberPod(ownerOf(context), context.etcdVersion())
        writePod(context.files, pod, patched(context, 'etcd', pod))
      },
    },
  ],
}

export const controlPlanePhase: Phase<InitContext> = {
  name: 'control-plane',
  description: 'Generate the static Pod manifests of the control plane',
  run: ({ print }) => print(`[control-plane] Using manifest folder "${manifestDirectory}"`),
  phases: controlPlaneComponents.map((component) => ({
    name: component.replace(/^kube-/, ''),
    description: `Generate the ${component} static Pod manifest`,
    run(context) {
      context.print(`[control-plane] Creating static Pod manifest for "${component}"`)
      const pod = componentPod(component, ownerOf(context), context.files)
      if (component === 'kube-apiserver' && isNewPod(context.files, component)) recordConfiguration(context.files, context.cluster)
      writePod(context.files, pod, patched(context, component, pod))
    },
  })),
}
