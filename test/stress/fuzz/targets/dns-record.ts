/** DNS records in text form, as the template plugin produces them: an accepted record survives the wire unchanged. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { seededRandom } from '../../../../src/base/random.js'
import { authoritative, Body } from '../../../../src/dns/answer.js'
import { parseRecord } from '../../../../src/dns/wire/presentation.js'
import { internalQuery, readMessage } from '../../../../src/dns/wire/reader.js'
import { MessageWriter } from '../../../../src/dns/wire/writer.js'
import { joined, oneOf, sequence } from '../arbitraries.js'
import { attempt, rejected, type Target } from '../target.js'

const writer = new MessageWriter(seededRandom(1))
const name = sequence(joined(oneOf('a Web example x\\.y \\065'), '.', 3), oneOf(' .'))
const short = fc.nat(65_535)
const data = fc.oneof(
  sequence('A ', fc.ipV4()),
  sequence('AAAA ', fc.ipV6()),
  sequence(oneOf('CNAME NS PTR DNAME'), ' ', name),
  sequence('MX ', short, ' ', name),
  sequence('SRV ', short, ' ', short, ' ', short, ' ', name),
  sequence('SOA ', name, ' ', name, ' ( ', joined(fc.nat().map(String), ' ', 5, 5), ' )'),
  fc.constantFrom('TXT "a b" "c\\"d"', 'HINFO cpu os', 'CAA 0 issue "ca.example"', 'TYPE999 \\# 2 abcd'),
)

export const target: Target = {
  run(bytes) {
    const record = attempt(Error, () => parseRecord(bytes.toString()))
    // Data in the generic form (\#) is sent as written, even where it does not fit the type.
    if (record === rejected || bytes.includes('\\#')) return
    const [copy] = readMessage(writer.answer(internalQuery('.', record.type), authoritative('fuzz', new Body([record])))).answers
    assert.equal(copy?.type, record.type)
    // RFC 2181: a reader takes a TTL with the highest bit set for zero.
    assert.ok(copy.ttl === record.ttl || (record.ttl >= 2 ** 31 && record.ttl < 2 ** 32), `the TTL ${record.ttl} became ${copy.ttl}`)
  },
  valid: sequence(name, ' ', fc.constantFrom('', '60 ', 'IN ', '3600 IN ', 'CH 5 '), data),
  findings: {
    'a TTL beyond 32 bits': 'a. 4294967297 A 10.0.0.1',
  },
}
