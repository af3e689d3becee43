/** Returns a 32-bit number that spreads strings evenly. It uses no randomness, so it leaves a seeded cluster's sequence alone. */
export function hashOf(text: string): number {
  let hash = 0
  for (let at = 0; at < text.length; at++) hash = (hash * 31 + text.charCodeAt(at)) >>> 0
  return hash
}
