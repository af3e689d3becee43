/** Describes the API groups that extend the API: apiextensions and apiregistration. */
import type { Descriptions } from './description.js'
import { condition } from './shared.js'

const unsupported = 'Not allowed in the schema of a CustomResourceDefinition.'
const schema = {
  id: unsupported,
  $schema: unsupported,
  $ref: unsupported,
  description: 'Documentation for the value, which `kubectl explain` shows.',
  type: 'Type of the value: object, array, string, integer, number or boolean.',
  format: 'Format of a string or number, such as date-time, byte or int32.',
  title: 'Short, human-readable title for the value.',
  default: 'Value that the API server sets if the field is omitted.',
  maximum: 'Upper bound for a number.',
  exclusiveMaximum: 'Whether a number must be strictly less than maximum.',
  minimum: 'Lower bound for a number.',
  exclusiveMinimum: 'Whether a number must be strictly greater than minimum.',
  maxLength: 'Maximum number of characters in a string.',
  minLength: 'Minimum number of characters in a string.',
  pattern: 'Regular expression (RE2) that a string must match. It can match any part of the string unless you anchor it with ^ and $.',
  maxItems: 'Maximum number of items in an array.',
  minItems: 'Minimum number of items in an array.',
  uniqueItems: 'Cannot be true. To require unique items, set x-kubernetes-list-type to set.',
  multipleOf: 'Number that the value must be a multiple of.',
  enum: 'Allowed values. Any other value is rejected.',
  maxProperties: 'Maximum number of properties in an object.',
  minProperties: 'Minimum number of properties in an object.',
  required: 'Names of the properties that an object must have.',
  items: 'Schema for each item in an array.',
  allOf: 'Additional schemas. The value must satisfy all of them.',
  oneOf: 'Additional schemas. The value must satisfy exactly one of them.',
  anyOf: 'Additional schemas. The value must satisfy at least one of them.',
  not: 'Schema that the value must not satisfy.',
  properties: 'Schema for each property of an object, by property name.',
  additionalProperties: 'Schema for the values of an object with arbitrary keys, such as a map. Cannot be combined with properties.',
  patternProperties: unsupported,
  dependencies: unsupported,
  additionalItems: unsupported,
  definitions: unsupported,
  externalDocs: 'Link to additional documentation for the value.',
  example: 'Example value, for documentation only.',
  nullable: 'Whether the value can be null. Defaults to false.',
  'x-kubernetes-preserve-unknown-fields': 'Whether to keep fields that the schema does not define. By default, the API server prunes them.',
  'x-kubernetes-embedded-resource': 'Whether the value is a complete Kubernetes object, with its own apiVersion, kind and metadata.',
  'x-kubernetes-int-or-string': 'Whether the value can be either an integer or a string.',
  'x-kubernetes-list-map-keys': 'Properties that uniquely identify an item in a list whose x-kubernetes-list-type is map.',
  'x-kubernetes-list-type':
    'How server-side apply merges an array. With atomic (default), one field manager owns the whole array. With set or map, items are merged individually, by value or by key.',
  'x-kubernetes-map-type':
    'How server-side apply merges an object. With granular (default), properties are merged individually. With atomic, one field manager owns the whole object.',
  'x-kubernetes-validations': 'Validation rules for the value, written in Common Expression Language (CEL).',
}

export const extensions = (): Descriptions => ({
  CustomResourceDefinition: [
    'Adds a custom resource type to the API. The name of a CustomResourceDefinition (CRD) must have the form PLURAL.GROUP.',
    {
      spec: 'Names, scope, versions and schemas of the custom resource.',
      status: 'Observed state of the CRD, including whether the API server serves it.',
    },
  ],
  CustomResourceDefinitionSpec: [
    'The desired state of a CustomResourceDefinition.',
    {
      group: 'API group of the custom resource, such as example.com.',
      names: 'Resource names and kind of the custom resource.',
      scope: 'Scope of the custom resource: Namespaced or Cluster. Immutable.',
      versions: 'API versions of the custom resource, each with its own schema.',
      conversion: 'How the API server converts custom resources between versions.',
      preserveUnknownFields:
        'Deprecated, and must be false. To keep unknown fields, set x-kubernetes-preserve-unknown-fields in the schema.',
    },
  ],
  CustomResourceDefinitionNames: [
    'The names under which a custom resource is served.',
    {
      plural: 'Plural name of the resource in lowercase, as used in URLs.',
      singular: 'Singular name of the resource in lowercase. Defaults to the kind in lowercase.',
      shortNames: 'Abbreviations that kubectl accepts for the resource, in lowercase.',
      kind: 'Kind of the custom resource, in CamelCase, such as Widget.',
      listKind: 'Kind of a list of these resources. Defaults to the kind followed by "List".',
      categories: 'Categories that include the resource, such as all for `kubectl get all`.',
    },
  ],
  CustomResourceDefinitionVersion: [
    'One API version of a custom resource.',
    {
      name: 'Name of the version, such as v1 or v1beta1.',
      served: 'Whether the API server serves this version to clients.',
      storage: 'Whether objects are stored in this version. Exactly one version must be the storage version.',
      deprecated: 'Whether this version is deprecated. If true, clients that use it receive a warning.',
      deprecationWarning: 'Warning to return instead of the default deprecation warning. Allowed only if deprecated is true.',
      schema: 'Schema that is used to validate, prune and default objects of this version.',
      subresources: 'Subresources to enable for this version: status and scale.',
      additionalPrinterColumns: 'Columns that `kubectl get` shows in addition to the name. If unset, it shows the age.',
      selectableFields: 'Fields that clients can use in field selectors for lists and watches. The list can have at most 8 entries.',
    },
  ],
  CustomResourceValidation: [
    'The schema of one version of a custom resource.',
    { openAPIV3Schema: 'OpenAPI v3 schema that objects must conform to.' },
  ],
  CustomResourceSubresources: [
    'The subresources of a custom resource.',
    {
      status: 'Enables the status subresource. Clients can then change the status only through /status.',
      scale: 'Enables the scale subresource, which `kubectl scale` and autoscalers use.',
    },
  ],
  CustomResourceSubresourceStatus: ['An empty object. The status subresource has no settings.'],
  CustomResourceSubresourceScale: [
    'Maps the scale subresource to fields of a custom resource.',
    {
      specReplicasPath: 'JSON path of the desired replica count, such as .spec.replicas.',
      statusReplicasPath: 'JSON path of the observed replica count, such as .status.replicas.',
      labelSelectorPath: "JSON path of a string field that holds the pods' label selector. A HorizontalPodAutoscaler requires it.",
    },
  ],
  CustomResourceColumnDefinition: [
    'A column in the output of `kubectl get`.',
    {
      name: 'Heading of the column.',
      type: "Type of the column's values: string, integer, number, boolean or date.",
      format: "Optional OpenAPI format of the column's values, such as int32 or date-time.",
      description: 'Human-readable description of the column.',
      priority: 'Display priority of the column. kubectl always shows columns with priority 0, and shows the others only with `-o wide`.',
      jsonPath: 'JSON path of the value to show, such as .spec.size.',
    },
  ],
  SelectableField: [
    'A field of a custom resource that field selectors can use.',
    { jsonPath: 'JSON path of the field, such as .spec.color. The field must be a string, an integer or a boolean.' },
  ],
  CustomResourceConversion: [
    'The settings for converting a custom resource between versions.',
    {
      strategy: 'How objects are converted. None (default) changes only apiVersion, and Webhook calls a conversion webhook.',
      webhook: 'Conversion webhook to call. Required if strategy is Webhook.',
    },
  ],
  WebhookConversion: [
    'A webhook that converts custom resources between versions.',
    {
      clientConfig: 'How the API server connects to the webhook.',
      conversionReviewVersions: 'ConversionReview versions that the webhook accepts, in order of preference.',
    },
  ],
  WebhookClientConfig: [
    'The connection settings of a webhook. Set either url or service.',
    {
      url: 'URL of the webhook. Must start with https://.',
      service: 'Service in the cluster that serves the webhook.',
      caBundle:
        "CA certificates for verifying the webhook's serving certificate, in PEM format and encoded in base64. Defaults to the system's trusted CAs.",
    },
  ],
  ServiceReference: [
    'A reference to the Service that serves a webhook.',
    {
      namespace: 'Namespace of the Service.',
      name: 'Name of the Service.',
      path: 'URL path to send webhook requests to.',
      port: 'Service port to connect to. Defaults to 443.',
    },
  ],
  CustomResourceDefinitionStatus: [
    'The observed state of a CustomResourceDefinition (CRD).',
    {
      conditions:
        'Conditions of the CRD. NamesAccepted means that its names do not conflict with other resources. Established means that the API server serves it.',
      acceptedNames: 'Names under which the resource is actually served. They can differ from spec.names if there is a conflict.',
      storedVersions:
        'Versions in which objects might still be stored. You cannot remove a version from spec.versions while it is in this list.',
      observedGeneration: 'The metadata.generation that this status reflects.',
    },
  ],
  CustomResourceDefinitionCondition: [
    'A status condition of a CustomResourceDefinition, such as Established.',
    { ...condition, observedGeneration: 'The metadata.generation that this condition reflects.' },
  ],
  JSONSchemaProps: ['An OpenAPI v3 schema, which defines the type and constraints of a value.', schema],
  JSON: ['Any JSON value.'],
  JSONSchemaPropsOrArray: ['A schema or an array of schemas. A CustomResourceDefinition allows only a single schema.'],
  JSONSchemaPropsOrBool: ['A schema or a boolean. The value true allows any value.'],
  JSONSchemaPropsOrStringArray: ['A schema or an array of property names.'],
  ExternalDocumentation: [
    'A link to external documentation.',
    { description: 'Short description of the linked documentation.', url: 'URL of the documentation.' },
  ],
  ValidationRule: [
    'A CEL rule that validates a value in a custom resource.',
    {
      rule: 'CEL expression that returns true if the value is valid. self is the value, and oldSelf is its previous value. A rule that uses oldSelf applies only to updates, unless optionalOldSelf is true.',
      message: 'Message to return if the rule fails. Must be a single line.',
      messageExpression: 'CEL expression that returns the failure message as a string. Takes precedence over message.',
      reason:
        'Reason to return if the rule fails: FieldValueInvalid (default), FieldValueForbidden, FieldValueRequired or FieldValueDuplicate.',
      fieldPath: 'Relative path of the field to report if the rule fails, such as .size. Defaults to the location of the rule.',
      optionalOldSelf:
        'Whether a rule that uses oldSelf also runs when there is no previous value, such as on creation. If true, oldSelf is a CEL optional.',
    },
  ],
})

export const registration = (): Descriptions => ({
  APIService: [
    'Registers the server for one API group and version with the aggregation layer. The name of an APIService must have the form VERSION.GROUP.',
    {
      spec: 'API group and version, and the server that handles them.',
      status: 'Observed state of the APIService, including whether its server is available.',
    },
  ],
  APIServiceSpec: [
    'The desired state of an APIService.',
    {
      service:
        'Service of the extension API server that requests are proxied to. If unset, the main API server handles the requests itself.',
      group: 'Name of the API group to serve, such as metrics.k8s.io.',
      version: 'API version to serve, such as v1beta1.',
      insecureSkipTLSVerify: "Whether to skip verifying the extension API server's certificate. This is insecure: use caBundle instead.",
      caBundle:
        "CA certificates for verifying the extension API server's certificate, in PEM format and encoded in base64. Defaults to the system's trusted CAs.",
      groupPriorityMinimum:
        'Minimum priority of the API group, from 1 to 20000. If several groups have a resource of the same name, clients prefer the group with the highest priority.',
      versionPriority:
        'Priority of this version within its API group, from 1 to 1000. Clients prefer the version with the highest priority.',
    },
  ],
  APIServiceStatus: [
    'The observed state of an APIService.',
    { conditions: 'Conditions of the APIService. Available reports whether its server responds.' },
  ],
  APIServiceCondition: ['A status condition of an APIService, such as Available.', condition],
  ServiceReference: [
    'A reference to the Service of an extension API server.',
    { namespace: 'Namespace of the Service.', name: 'Name of the Service.', port: 'Service port to connect to. Defaults to 443.' },
  ],
})
