/** A small custom resource, for tests of the lifecycle of a CRD. */
import type { CustomResourceDefinition } from '../../api/types/apiextensions-v1.js'

export const widgets = { group: 'example.com', version: 'v1', resource: 'widgets' }
export const widgetsName = 'widgets.example.com'
export const widget = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { namespace: 'default', name: 'a' } }

export const widgetDefinition: CustomResourceDefinition = {
  metadata: { name: widgetsName },
  spec: {
    group: widgets.group,
    scope: 'Namespaced',
    names: { plural: widgets.resource, kind: widget.kind },
    versions: ['v1', 'v1beta1'].map((name) => ({ name, served: true, storage: name === 'v1', schema: { openAPIV3Schema: { type: 'object' } } })),
  },
}
