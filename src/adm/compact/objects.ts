import type { KubeObject } from '../../api/object.js'
import { nodeBoundTokenVerb } from '../../apiserver/admission/node-restriction/token.js'
import type { HostedAddon } from '../../components/kubelet/addon-tokens.js'
import { group } from '../../manifests/bootstrap-objects.js'
import { granted } from '../endpoint/objects.js'

/** Returns the RBAC objects that let a node read the add-on's settings, and request a token for it that is bound to the Node. */
export function hostedAddonObjects(name: HostedAddon): KubeObject[] {
  const allowed = (role: string, resource: string, verbs: readonly string[]): KubeObject[] =>
    granted(`quorate:compact-nodes:${role}`, 'kube-system', group('system:nodes'), {
      apiGroups: [''],
      resources: [resource],
      resourceNames: [name],
      verbs,
    })
  return [
    ...allowed(name, 'configmaps', ['get']),
    ...allowed(`${name}-bound-token`, 'serviceaccounts/token', ['create', nodeBoundTokenVerb]),
  ]
}
