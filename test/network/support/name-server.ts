// Answers for every name in corp.test with the addresses in the arguments. Names that begin with `silent` get no answer, and neither does
// any other name after a line has arrived on standard input. Names that begin with `slow` get their IPv4 answer late, and names that begin
// with `ipv4` get no IPv6 answer.
import { createSocket } from 'node:dgram';

const HEADER_BYTES = 12;
const AAAA = 28;
const NXDOMAIN = 3;
const SLOW_MS = 700;
const ADDRESS_BYTES_BY_TYPE: Readonly<Record<number, number>> = { 1: 4, [AAAA]: 16 };

const addresses = process.argv.slice(2).map(bytesOf);
const socket = createSocket('udp4').bind(53, '127.0.0.1', () => process.stdout.write('listening\n'));
let isSilent = false;
process.stdin.once('data', () => (isSilent = true));

socket.on('message', (query, from) => {
  const question = query.subarray(HEADER_BYTES, query.indexOf(0, HEADER_BYTES) + 5);
  const name = question.toString('latin1', 1).toLowerCase();
  if (isSilent || name.startsWith('silent')) return void process.stdout.write('ignored\n');
  const exists = name.includes('\x04corp\x04test\0');
  const type = question.readUInt16BE(question.length - 4);
  if (name.startsWith('ipv4') && type === AAAA) return;
  const found = addresses.filter(({ length }) => exists && length === ADDRESS_BYTES_BY_TYPE[type]);
  const header = [...query.subarray(0, 2), 0x81, 0x80 | (exists ? 0 : NXDOMAIN), 0, 1, 0, found.length, 0, 0, 0, 0];
  const records = found.flatMap((bytes) => [0xc0, HEADER_BYTES, 0, type, 0, 1, 0, 0, 0, 0, 0, bytes.length, ...bytes]);
  const send = (): void => socket.send(Buffer.from([...header, ...question, ...records]), from.port, from.address);
  setTimeout(send, name.startsWith('slow') && type === 1 ? SLOW_MS : 0);
});

/** Takes IPv4 addresses, and IPv6 addresses such as `fd00::1`. */
function bytesOf(address: string): number[] {
  const [first = '', last] = address.split('::');
  return last === undefined ? first.split('.').map(Number) : [...Buffer.from(first + last.padStart(28, '0'), 'hex')];
}
