/** Decides which images need credential verification (imagePullCredentialsVerificationPolicy). */
export interface VerificationPolicy {
  readonly policy: string
  /** The preloadedImagesVerificationAllowlist setting. Entries are names without a tag, or "registry/path/*". */
  readonly allowlist: readonly string[]
}

/** `isPulled` is true if the kubelet pulled the image or started to, and false if the image was preloaded. */
export function mustVerify({ policy, allowlist }: VerificationPolicy, image: string, isPulled: boolean): boolean {
  if (policy === 'NeverVerify') return false
  if (policy === 'AlwaysVerify') return true
  if (policy === 'NeverVerifyPreloadedImages') return isPulled
  const name = withoutTag(image)
  return !allowlist.some((pattern) => (pattern.endsWith('/*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern))
}

/** Converts "localhost:5000/team/web:1.2@sha256:..." to "localhost:5000/team/web". */
export function withoutTag(image: string): string {
  const [name = ''] = image.split('@')
  return name.replace(/:[^/:]*$/, '')
}

/** Returns upstream's message if an allowlist pattern is invalid. */
export function allowlistPatternError(pattern: string): string | undefined {
  if (pattern !== pattern.trim()) return `leading/trailing spaces are not allowed: ${pattern}`
  if (pattern === '') return 'the supplied pattern is too short: '
  if (pattern === '/*') return 'at least registry hostname is required'
  if (pattern.replace(/\/\*$/, '').includes('*'))
    return `not a valid wildcard pattern, only patterns ending with '/*' are allowed: ${pattern}`
  return withoutTag(pattern) === pattern ? undefined : `neither tag nor digest is accepted in an image reference: ${pattern}`
}
