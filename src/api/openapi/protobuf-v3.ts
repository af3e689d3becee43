/** Encodes an OpenAPI v3 document as protobuf (gnostic's openapi.v3.Document). Fields that the table below lacks are omitted. */
import { ProtoWriter } from '../../base/protowire.js'
import { nested, type ValueForm, writeExtension, writeString, writeValue } from './protobuf-values.js'
import type { JsonSchema } from './type-schemas.js'

/** The encoding of a field: a scalar, a message, a list or map of messages, or a special case. */
type Form =
  | ValueForm
  | { readonly one: string }
  | { readonly list: string }
  | { readonly map: string }
  | 'default'
  | 'additional'
  | 'responses'
  | 'items'

interface Message {
  readonly members: Readonly<Record<string, readonly [field: number, form: Form]>>
  readonly extension?: number
  /** The message can be replaced by a $ref, so it is wrapped in a oneof. */
  readonly referable?: true
}

const messages: Readonly<Record<string, Message>> = {
  Document: {
    members: {
      openapi: [1, 'string'],
      info: [2, { one: 'Info' }],
      paths: [4, { map: 'PathItem' }],
      components: [5, { one: 'Components' }],
    },
  },
  Info: { members: { title: [1, 'string'], description: [2, 'string'], version: [6, 'string'] } },
  Components: { members: { schemas: [1, { map: 'Schema' }], securitySchemes: [7, { map: 'SecurityScheme' }] } },
  SecurityScheme: {
    members: { type: [1, 'string'], description: [2, 'string'], name: [3, 'string'], in: [4, 'string'] },
    referable: true,
  },
  PathItem: {
    members: {
      get: [4, { one: 'Operation' }],
      put: [5, { one: 'Operation' }],
      post: [6, { one: 'Operation' }],
      delete: [7, { one: 'Operation' }],
      options: [8, { one: 'Operation' }],
      head: [9, { one: 'Operation' }],
      patch: [10, { one: 'Operation' }],
      parameters: [13, { list: 'Parameter' }],
    },
  },
  Operation: {
    members: {
      tags: [1, 'strings'],
      description: [3, 'string'],
      operationId: [5, 'string'],
      parameters: [6, { list: 'Parameter' }],
      requestBody: [7, { one: 'RequestBody' }],
      responses: [8, 'responses'],
    },
    extension: 13,
  },
  Parameter: {
    members: {
      name: [1, 'string'],
      in: [2, 'string'],
      description: [3, 'string'],
      required: [4, 'bool'],
      schema: [10, { one: 'Schema' }],
    },
    referable: true,
  },
  RequestBody: {
    members: { description: [1, 'string'], content: [2, { map: 'MediaType' }], required: [3, 'bool'] },
    referable: true,
  },
  Response: { members: { description: [1, 'string'], content: [3, { map: 'MediaType' }] }, referable: true },
  MediaType: { members: { schema: [1, { one: 'Schema' }] } },
  Schema: {
    members: {
      nullable: [1, 'bool'],
      externalDocs: [6, { one: 'ExternalDocs' }],
      example: [7, 'any'],
      title: [9, 'string'],
      multipleOf: [10, 'double'],
      maximum: [11, 'double'],
      exclusiveMaximum: [12, 'bool'],
      minimum: [13, 'double'],
      exclusiveMinimum: [14, 'bool'],
      maxLength: [15, 'int'],
      minLength: [16, 'int'],
      pattern: [17, 'string'],
      maxItems: [18, 'int'],
      minItems: [19, 'int'],
      uniqueItems: [20, 'bool'],
      maxProperties: [21, 'int'],
      minProperties: [22, 'int'],
      required: [23, 'strings'],
      enum: [24, 'anys'],
      type: [25, 'string'],
      allOf: [26, { list: 'Schema' }],
      oneOf: [27, { list: 'Schema' }],
      anyOf: [28, { list: 'Schema' }],
      items: [30, 'items'],
      properties: [31, { map: 'Schema' }],
      additionalProperties: [32, 'additional'],
      default: [33, 'default'],
      description: [34, 'string'],
      format: [35, 'string'],
    },
    extension: 36,
    referable: true,
  },
  ExternalDocs: { members: { description: [1, 'string'], url: [2, 'string'] } },
}

export function encodeOpenApiV3(document: JsonSchema): Uint8Array {
  const writer = new ProtoWriter()
  writeMessage(writer, 'Document', document)
  return writer.finish()
}

function writeMessage(writer: ProtoWriter, name: string, value: JsonSchema): void {
  const message = messages[name]
  if (!message) throw new Error(`assertion failed: no message ${name} in the table`)
  if (!message.referable) return writeMembers(writer, message, value)
  if (value.$ref === undefined) nested(writer, 1, () => writeMembers(writer, message, value))
  else nested(writer, 2, () => writeString(writer, 1, value.$ref as string))
}

function writeMembers(writer: ProtoWriter, { members, extension }: Message, value: JsonSchema): void {
  for (const [key, member] of Object.entries(value)) {
    const known = Object.hasOwn(members, key) ? members[key] : undefined
    if (known) writeMember(writer, known[0], known[1], member)
    else if (extension !== undefined && key.startsWith('x-')) writeExtension(writer, extension, key, member)
  }
}

function writeMember(writer: ProtoWriter, field: number, form: Form, value: unknown): void {
  if (typeof form === 'object') return writeNested(writer, field, form, value)
  switch (form) {
    case 'items':
      return nested(writer, field, () => nested(writer, 1, () => writeMessage(writer, 'Schema', value as JsonSchema)))
    case 'additional':
      return nested(writer, field, () => {
        if (typeof value === 'boolean') writeValue(writer, 2, 'bool', value)
        else nested(writer, 1, () => writeMessage(writer, 'Schema', value as JsonSchema))
      })
    case 'default':
      // gnostic supports only scalar defaults.
      return nested(writer, field, () => {
        if (typeof value === 'number') writeValue(writer, 1, 'double', value)
        else if (typeof value === 'boolean') writeValue(writer, 2, 'bool', value)
        else if (typeof value === 'string') writeString(writer, 3, value)
      })
    case 'responses':
      return nested(writer, field, () => writeNamed(writer, 2, 'Response', value as Record<string, JsonSchema>))
    default:
      return writeValue(writer, field, form, value)
  }
}

function writeNested(writer: ProtoWriter, field: number, form: Extract<Form, object>, value: unknown): void {
  if ('map' in form) return nested(writer, field, () => writeNamed(writer, 1, form.map, value as Record<string, JsonSchema>))
  const [name, all] = 'list' in form ? [form.list, value as readonly JsonSchema[]] : [form.one, [value as JsonSchema]]
  for (const each of all) nested(writer, field, () => writeMessage(writer, name, each))
}

function writeNamed(writer: ProtoWriter, field: number, name: string, values: Readonly<Record<string, JsonSchema>>): void {
  for (const [key, value] of Object.entries(values))
    nested(writer, field, () => {
      writeString(writer, 1, key)
      nested(writer, 2, () => writeMessage(writer, name, value))
    })
}
