/** The package has no types of its own. */
declare module 'semver/ranges/intersects.js' {
  export default function intersects(first: string, second: string): boolean
}

declare module 'semver/ranges/valid.js' {
  export default function validRange(range: string): string | null
}
