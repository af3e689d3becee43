/** The manifests that kubectl, Helm or the API server cannot decode. */
import type { Rule } from './failure-kind.js'

const explainKind = '"kubectl explain KIND --recursive" lists the fields and their types.'

/** The steps for a value of the wrong type, by the type that the field needs. */
const typeSteps: readonly (readonly [type: RegExp, needed: string, step: string])[] = [
  [/^(?:\[\]|array|list)/, 'a list', 'Start each item with "- ".'],
  [/^(?:int|number|numeric)/, 'a number', 'Remove the quotes around the value.'],
  [/^bool/, 'a Boolean', 'Write true or false without quotes.'],
  [/^string/, 'a string', 'Write one value in quotes, and check its indentation.'],
]
const mapStep = ['a map', 'Write its entries as indented "key: value" lines, with a space after each colon and without "- ".'] as const

export const manifestRules: readonly Rule[] = [
  {
    id: 'unknown-field',
    patterns: [
      /(?:ValidationError\(|strict decoding error).{0,300}?unknown field "(?<field>[\w.[\]-]{1,200})"/,
      /found invalid field (?<field>[\w.-]{1,200}) for /,
      /failed to create typed patch object.{0,300}? (?<field>\.[\w.-]{1,200}): field not declared in schema/,
    ],
    explain: (_, { field }) => ({
      cause: `has a manifest with the field ${field} in a place where its kind has none`,
      remedy: `Correct the indentation or spelling of the field, or use the apiVersion that has it. ${explainKind} For a custom resource, upgrade its CRD, which Helm does not do.`,
    }),
  },
  {
    id: 'unquoted-value',
    patterns: [
      /cannot unmarshal (?:number|bool) into Go struct field (?<field>[\w.]{1,200}) of type string/,
      /cannot convert (?:int64|float64|bool) to string|ReadString: expects " or n, but found [\dtf]/,
    ],
    explain: (_, { field = 'a field, such as the value of a variable' }) => ({
      cause: `has a number or Boolean in ${field}, which must be a string`,
      remedy: 'Put the value in quotes. In a Helm template, use the function quote.',
    }),
  },
  {
    id: 'wrong-type',
    patterns: [
      /invalid type for \S{0,200}?(?<field>[\w-]{1,100}): got "\w+", expected "(?<type>\w+)"/,
      /(?:cannot be handled as|is invalid|unrecognized type).{0,600}cannot unmarshal \w+ into Go struct field \S{0,200}?(?<field>[\w-]{1,100}) of type (?<type>\S+)/,
      /(?<field>[\w.-]{1,200}) in body must be of type (?<type>\w+)/,
    ],
    explain(_, { field, type = '' }) {
      const [needed, step] = typeSteps.find(([pattern]) => pattern.test(type))?.slice(1) ?? mapStep
      return { cause: `has a manifest whose field ${field} must be ${needed}`, remedy: `${step} ${explainKind}` }
    },
  },
  {
    id: 'invalid-quantity',
    patterns: [/quantities must match the regular expression|unable to parse quantity's suffix/],
    explain: () => ({
      cause: 'has a request, limit or size that is empty or has an unknown unit',
      remedy: 'Write memory and storage as 512Mi or 2Gi, without "B" or a space, and CPU as 500m or 2.',
    }),
  },
  {
    id: 'not-an-object',
    patterns: [/\b(?:apiVersion|kind) not set|Object '(?:Kind|apiVersion)' is missing|invalid object to validate/],
    explain: ({ line }) =>
      line.includes('kustomization')
        ? { cause: 'applies a kustomization as if it were a manifest', remedy: 'Pass its directory to "kubectl apply -k" instead of -f.' }
        : {
            cause: 'reads a YAML document that has no apiVersion and kind at its top level',
            remedy:
              'Start each document with apiVersion and kind, spelled exactly so, without indentation or a leading "- ". Keep other YAML files out of the directory. In a template, "-}}" can join that line to the one before.',
          },
  },
  {
    id: 'outdated-kubectl',
    patterns: [/SchemaError\(\S{1,200}\): |error validating data: \[?unexpected type: object/],
    explain: () => ({
      cause: "cannot read the cluster's schema, usually because kubectl is much older than the API server",
      remedy: "Install a kubectl within one minor version of the cluster's, and check that no older one comes first in PATH.",
      commands: ['kubectl version'],
    }),
  },
  {
    id: 'no-merge-key',
    patterns: [/does not contain declared merge key: (?<key>\w{1,60})/],
    explain: (_, { key }) => ({
      cause: `cannot patch a list in which an item lacks the field ${key}`,
      remedy: `Add ${key} to the item that the error shows, or correct its spelling. Remove empty items, which a template renders for an unset value. The manifest of the previous release can have the mistake too.`,
    }),
  },
  {
    id: 'patch-without-target',
    patterns: [/failed to find unique target for patch|no resource matches strategic merge patch/],
    explain: () => ({
      cause: 'has a kustomization with a patch that matches none of its resources',
      remedy:
        'In the patch, use the apiVersion, kind, name and namespace that the object has in the base, or add that object to resources.',
    }),
  },
  {
    id: 'file-outside-kustomization',
    patterns: [/security; file '[^']{1,300}' is not in or below/],
    explain: () => ({
      cause: 'has a kustomization that names a file outside its own directory',
      remedy: 'Move the file, or list a directory that has a kustomization.yaml of its own instead.',
    }),
  },
  {
    id: 'other-namespace',
    patterns: [/the namespace (?:from|of) the provided object .{0,100}does not match the namespace/],
    explain: () => ({
      cause: 'applies an object whose metadata.namespace differs from the namespace of the request',
      remedy: 'Remove metadata.namespace from the manifest, or pass the same namespace in -n.',
    }),
  },
  {
    id: 'not-base64',
    patterns: [/Secret.{0,400}illegal base64 data/],
    explain: () => ({
      cause: 'has a Secret with a value in data that is not base64',
      remedy: 'Put plain values in stringData, or encode them in one line.',
    }),
  },
]
