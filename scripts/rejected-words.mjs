// The words that words.mjs rejects. Only words that are wrong in nearly every sentence belong here.

/** @type {readonly (readonly [pattern: string, replacement: string])[]} */
const words = [
  ['mend(s|ed|ing)?', 'fix, repair or heal'],
  ['(?<!certificate |DNS |URL |start of )authorit(y|ies)(?! section| record)', 'CA or certificate authority'],
  ['(is|are|was|were|be|been) told', 'is reported, logged or notified'],
  ['judge[sd]?|judging|judge?ments?', 'validate, evaluate or check'],
  ['anew', 'again, restart or recreate'],
  ['ill', 'unhealthy or failing'],
  ['bears?|borne', 'tolerate'],
  ['he|his|him|himself|she|her', 'the user, the client, it or they'],
  ['who (may|asks)', 'authorization or authentication'],
  ['rights', 'permissions'],
  ['processors?', 'CPU'],
  ['orderly', 'graceful'],
  ['way out', 'egress or outbound network access'],
  ['virtual address(es)?', 'virtual IP'],
  ['(runs?|ran|running) out(?! of)', 'expire or be exhausted'],
  ['(go|goes|went|going) on', 'continue or keep running'],
  ['(takes?|took|taken|taking)( it| them)? (away|back)', 'remove, undo or revoke'],
  ["(is|are|was|were)( not|n't)? there(?=[.,;:]|$)", 'exists or does not exist'],
  ["in clear words|upstream's words", "with an error, or upstream's messages"],
  ['further', 'additional or more'],
  ['by (itself|themselves)', 'automatically or alone'],
  ['this package', 'Quorate'],
  ['wish(es|ed)?', 'request, requirement or spec'],
  ['(un)?seal(s|ed|ing)?', 'encrypt or decrypt'],
  ['strangers?', 'untrusted or unauthenticated'],
  ['hears?|heard', 'receive'],
  ['played', 'simulated'],
  ['back-ups?', 'backup'],
  ['floors?|house plan|doors?', 'layer, architecture or interface'],
  ['(?<=^|[.:;] )give', 'Specify or Pass'],
  ['(no|some|any|every)body|whoever', 'the name of the actor'],
  ['practis(e[sd]?|ing)|honour(s|ed|ing)?|behaviours?|colours?|neighbours?|licences?|dialled|dialling|per cent', 'the American spelling'],
]

/** @type {readonly (readonly [pattern: RegExp, replacement: string])[]} */
export const rejectedWords = words.map(([pattern, replacement]) => [new RegExp(`(?<![\\w-])(?:${pattern})(?![\\w-])`, 'i'), replacement])

/**
 * A comment that starts with one of these words does not name its subject.
 * @type {typeof rejectedWords}
 */
export const rejectedOpenings = [[/^(What|Of)(?= )/, 'a sentence that names the thing']]
