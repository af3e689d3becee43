/** DNS messages: the reader agrees with dns-packet, and a forwarded answer keeps its records. */
import assert from 'node:assert/strict'
import { decode, encode } from 'dns-packet'
import fc from 'fast-check'
import { seededRandom } from '../../../../src/base/random.js'
import { authoritative, Body } from '../../../../src/dns/answer.js'
import { WireError } from '../../../../src/dns/wire/name.js'
import { type Client, type Message, internalQuery, readMessage, readQuery } from '../../../../src/dns/wire/reader.js'
import type { Rr } from '../../../../src/dns/wire/record.js'
import { MessageWriter } from '../../../../src/dns/wire/writer.js'
import { joined, oneOf } from '../arbitraries.js'
import { attempt, rejected, type Target } from '../target.js'

const client: Client = { transport: 'udp', address: '127.0.0.1', port: 5353 }
const writer = new MessageWriter(seededRandom(1))

/** Name compression may change the case of a name. */
const normalized = (records: readonly Rr[]) =>
  records.map((record) => ({
    ...record,
    name: record.name.toLowerCase(),
    data: record.data.map((part) => (typeof part === 'string' ? part.toLowerCase() : part)),
  }))

function checkForwarding({ question, answers, authority, additional }: Message): void {
  if (!question) return
  const answer = authoritative('fuzz', new Body(answers, authority, additional))
  const copy = readMessage(writer.answer(internalQuery(question.name, question.type), answer))
  // Expanded names can outgrow a message, which sets the TC flag.
  if (copy.flags & 0x200) return
  assert.deepEqual([copy.answers, copy.authority, copy.additional].map(normalized), [answers, authority, additional].map(normalized))
}

function checkAgainstLibrary(bytes: Buffer, message: Message): void {
  let theirs: ReturnType<typeof decode>
  try {
    theirs = decode(bytes)
  } catch {
    // dns-packet also parses the data of record types that Quorate forwards unread.
    return
  }
  assert.equal(message.id, theirs.id)
  assert.equal(message.answers.length, theirs.answers?.length)
  // dns-packet does not escape special bytes, and omits the final dot.
  for (const [ours, their] of [[message.question, theirs.questions?.[0]] as const, [message.answers[0], theirs.answers?.[0]] as const])
    if (ours && !ours.name.includes('\\')) assert.equal(ours.name.replace(/(?<=.)\.$/, ''), their?.name)
}

const name = joined(oneOf('a B web svc local _tcp'), '.', 4)
const record = fc.oneof(
  fc.record({ type: fc.constant('A'), name, ttl: fc.nat(), data: fc.ipV4() }),
  fc.record({ type: oneOf('CNAME NS PTR DNAME TXT'), name, data: name }),
  fc.record({ type: fc.constant('MX'), name, data: fc.record({ exchange: name }) }),
  fc.record({ type: fc.constant('SRV'), name, data: fc.record({ port: fc.nat(65_535), target: name }) }),
  fc.record({ type: fc.constant('SOA'), name, data: fc.record({ mname: name, rname: name }) }),
)
const packet = fc.record({
  type: oneOf('query response'),
  id: fc.nat(65_535),
  questions: fc.tuple(fc.record({ type: oneOf('A AAAA SRV'), name })),
  answers: fc.array(record, { maxLength: 3 }),
  authorities: fc.array(record, { maxLength: 1 }),
  additionals: fc.subarray([{ type: 'OPT', name: '.', udpPayloadSize: 1232 }]),
})
const plain = packet.map((fields) => encode(fields as Parameters<typeof encode>[0]))
/** dns-packet writes no compression pointers. */
const compressed = plain.map((bytes) => {
  const { question, answers, authority } = readMessage(bytes)
  return writer.answer(internalQuery(question?.name ?? '.', 1), authoritative('fuzz', new Body(answers, authority)))
})

export const target: Target = {
  run(bytes) {
    const asked = readQuery(bytes, client)
    const message = attempt(WireError, () => readMessage(bytes))
    if (asked && 'query' in asked) {
      const reply = writer.answer(asked.query, authoritative('fuzz', new Body(message === rejected ? [] : message.answers)))
      assert.ok(reply.length <= asked.query.sizeMax)
      assert.equal(readMessage(reply).question?.name, asked.query.name)
    }
    if (message === rejected) return
    checkForwarding(message)
    checkAgainstLibrary(bytes, message)
  },
  valid: fc.oneof(plain, compressed),
}
