/** The resources that rounds alternate between. Both keep the workload's values in `data`. */

export interface Resource {
  readonly apiVersion: string
  readonly kind: string
  /** The collection's URL path. */
  readonly path: string
  readonly storePrefix: string
  readonly allowsUnconditionalUpdate: boolean
}

export const configMaps: Resource = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  path: '/api/v1/namespaces/default/configmaps',
  storePrefix: '/registry/configmaps/default/',
  allowsUnconditionalUpdate: true,
}

export const registers: Resource = {
  apiVersion: 'history.example.com/v1',
  kind: 'Register',
  path: '/apis/history.example.com/v1/namespaces/default/registers',
  storePrefix: '/registry/history.example.com/registers/default/',
  allowsUnconditionalUpdate: false,
}

export const registerCrd = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'registers.history.example.com' },
  spec: {
    group: 'history.example.com',
    scope: 'Namespaced',
    names: { kind: 'Register', plural: 'registers' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
}
