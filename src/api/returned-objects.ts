import type { GroupVersionResource } from './object.js'

/** Resources whose delete response is the deleted object. All others return a Status. */
const returned = new Set([
  ...[
    'namespaces',
    'persistentvolumeclaims',
    'persistentvolumes',
    'pods',
    'podtemplates',
    'resourcequotas',
    'serviceaccounts',
    'services',
  ].map((each) => `/${each}`),
  ...['deviceclasses', 'resourceclaims', 'resourceclaimtemplates', 'resourceslices'].map((each) => `resource.k8s.io/${each}`),
  ...['csidrivers', 'csinodes', 'storageclasses', 'volumeattachments', 'volumeattributesclasses'].map((each) => `storage.k8s.io/${each}`),
])

export function returnsDeleted({ group, resource }: Pick<GroupVersionResource, 'group' | 'resource'>): boolean {
  return returned.has(`${group}/${resource}`)
}
