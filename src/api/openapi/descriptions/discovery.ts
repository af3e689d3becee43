import type { Descriptions } from './description.js'

/** Describes the discovery documents and watch events. */
export const serverDiscovery = (): Descriptions => ({
  APIVersions: [
    'The versions of the core API group that the API server serves.',
    {
      versions: 'Names of the served versions, such as v1.',
      serverAddressByClientCIDRs: 'API server addresses to use from each client network.',
    },
  ],
  ServerAddressByClientCIDR: [
    'The API server address for clients in one network.',
    {
      clientCIDR: 'IP range of the clients, in CIDR notation.',
      serverAddress: 'Host and port at which these clients can reach the API server.',
    },
  ],
  APIGroupList: ['The API groups that the API server serves.', { groups: 'Served API groups, each with its versions.' }],
  APIGroup: [
    'An API group and its versions.',
    {
      name: 'Name of the API group, such as apps.',
      versions: 'Served versions of the API group.',
      preferredVersion: 'Version that clients should use by default.',
      serverAddressByClientCIDRs: 'API server addresses to use from each client network.',
    },
  ],
  GroupVersionForDiscovery: [
    'One version of an API group.',
    { groupVersion: 'API group and version, such as apps/v1.', version: 'Version without the API group, such as v1.' },
  ],
  APIResourceList: [
    'The resources in one version of an API group.',
    { groupVersion: 'API group and version, such as apps/v1.', resources: 'Resources and subresources that this version serves.' },
  ],
  APIResource: [
    'A resource or subresource that the API server serves.',
    {
      name: 'Plural name of the resource, as used in URLs, such as deployments or deployments/scale.',
      singularName: 'Singular name of the resource, such as deployment.',
      namespaced: 'Whether the resource is namespaced rather than cluster-scoped.',
      group: "API group of the resource's kind. Empty if it is the group of the enclosing list.",
      version: "API version of the resource's kind. Empty if it is the version of the enclosing list.",
      kind: "Kind of the resource's objects, such as Deployment.",
      verbs: 'API verbs that the resource supports, such as get and list.',
      shortNames: 'Abbreviations that kubectl accepts for the resource, such as deploy.',
      categories: 'Categories that include the resource, such as all for `kubectl get all`.',
      storageVersionHash: "Opaque value that changes when the resource's storage version changes.",
    },
  ],
  WatchEvent: [
    'One event in a watch stream.',
    {
      type: 'Type of the event: ADDED, MODIFIED, DELETED, BOOKMARK or ERROR.',
      object: 'State of the object after the change. For DELETED, this is the last state of the object. For ERROR, this is a Status.',
    },
  ],
})
