import { createSocket } from 'node:dgram';
import { connect, isIP, isIPv6 } from 'node:net';
import { type Clock, doneWithin, type HostPort, type Random } from '@lictor/base';
import { preferIpv4, resolveHost } from '@lictor/base/system';
import { RCODE } from './record.ts';

export type DnsTransport = 'udp' | 'tcp';

export interface RecursorOptions {
  readonly recursors: readonly string[];
  readonly strategy: 'sequential' | 'random';
  readonly timeoutMs: number;
}

const DNS_PORT = 53;
const HEADER_BYTES = 12;
/** Half of the questions that a listener takes at a time, so that silent recursors leave room for questions about the catalog. */
const MAX_FORWARDED = 2048;

/** The count is that of the whole process, because each forwarded question holds one of its file descriptors. */
let forwarded = 0;

export interface RecursorDeps {
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * Forwards a question to one recursor after another, and returns the first usable answer with the client's ID. SERVFAIL, REFUSED and
 * similar codes lead to the next recursor. Each attempt has a socket, a port and an ID of its own, and an answer is accepted only when ID,
 * address and question match (CoreDNS CVE-2025-58063, miekg/dns CVE-2019-19794).
 */
export async function recurse(
  query: Buffer,
  transport: DnsTransport,
  options: RecursorOptions,
  deps: RecursorDeps,
): Promise<Buffer | undefined> {
  if (forwarded >= MAX_FORWARDED) return undefined;
  forwarded++;
  return askInTurn(query, transport, options, deps).finally(() => forwarded--);
}

async function askInTurn(
  query: Buffer,
  transport: DnsTransport,
  options: RecursorOptions,
  deps: RecursorDeps,
): Promise<Buffer | undefined> {
  for (const recursor of ordered(options, deps.random)) {
    const request = Buffer.from(query);
    const [high = 0, low = 0] = deps.random.bytes(2);
    request.writeUInt16BE((high << 8) | low, 0);
    const ask = transport === 'udp' ? askUdp : askTcp;
    const { host, port } = parseRecursor(recursor);
    const address = isIP(host) === 0 ? await resolveRecursor(host, options.timeoutMs, deps.clock) : host;
    if (address === undefined) continue;
    const answer = await ask(request, { host: address, port }, options.timeoutMs, deps.clock);
    if (answer === undefined || !isConclusive(answer)) continue;
    const result = Buffer.from(answer);
    result.writeUInt16BE(query.readUInt16BE(0), 0);
    return result;
  }
  return undefined;
}

async function resolveRecursor(name: string, timeoutMs: number, clock: Clock): Promise<string | undefined> {
  const found = resolveHost(name || 'localhost').then(preferIpv4, () => undefined);
  return (await doneWithin(clock, timeoutMs, found)) ? found : undefined;
}

/** True when the answer says whether the name exists. */
function isConclusive(message: Buffer): boolean {
  const rcode = message.readUInt16BE(2) & 0xf;
  return rcode === RCODE.NOERROR || rcode === RCODE.NXDOMAIN;
}

export function isTruncatedMessage(message: Buffer): boolean {
  return (message.readUInt16BE(2) & 0x0200) !== 0;
}

function ordered({ recursors, strategy }: RecursorOptions, random: Random): readonly string[] {
  if (strategy === 'sequential' || recursors.length < 2) return recursors;
  const start = Math.floor(random.float() * recursors.length);
  return [...recursors.slice(start), ...recursors.slice(0, start)];
}

/** Parses `host`, `host:port`, `[v6]:port` or an IPv6 address. */
function parseRecursor(text: string): HostPort {
  const bracketed = /^\[(.+)\](?::(\d+))?$/.exec(text);
  if (bracketed !== null) return { host: bracketed[1] ?? '', port: Number(bracketed[2] ?? DNS_PORT) };
  if (isIPv6(text)) return { host: text, port: DNS_PORT };
  const colon = text.lastIndexOf(':');
  return colon === -1 ? { host: text, port: DNS_PORT } : { host: text.slice(0, colon), port: Number(text.slice(colon + 1)) };
}

function askUdp(request: Buffer, { host, port }: HostPort, timeoutMs: number, clock: Clock): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4');
    const finish = (answer?: Buffer): void => {
      timer.cancel();
      socket.removeAllListeners('message');
      socket.close(() => undefined);
      resolve(answer);
    };
    const timer = clock.setTimer(timeoutMs, () => finish());
    socket.on('error', () => finish());
    // A connected socket receives datagrams from this peer only. A callback of `connect` would also be called after a failure.
    socket.once('connect', () => {
      socket.on('message', (message) => {
        if (isAnswerTo(request, message)) finish(message);
      });
      socket.send(request);
    });
    socket.connect(port, host);
  });
}

function askTcp(request: Buffer, { host, port }: HostPort, timeoutMs: number, clock: Clock): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    let received = Buffer.alloc(0);
    const socket = connect(port, host, () => socket.write(withLengthPrefix(request)));
    const finish = (answer?: Buffer): void => {
      timer.cancel();
      socket.destroy();
      resolve(answer);
    };
    const timer = clock.setTimer(timeoutMs, () => finish());
    socket.on('error', () => finish());
    socket.on('close', () => finish());
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (received.length < 2 || received.length < 2 + received.readUInt16BE(0)) return;
      const answer = received.subarray(2, 2 + received.readUInt16BE(0));
      finish(isAnswerTo(request, answer) ? answer : undefined);
    });
  });
}

/** True for a response with the request's ID and question. */
function isAnswerTo(request: Buffer, answer: Buffer): boolean {
  if (answer.length < HEADER_BYTES || answer.readUInt16BE(0) !== request.readUInt16BE(0)) return false;
  if ((answer.readUInt16BE(2) & 0x8000) === 0 || answer.readUInt16BE(4) !== 1) return false;
  const asked = questionBytes(request);
  const repeated = answer.subarray(HEADER_BYTES, HEADER_BYTES + asked.length);
  return asked.toString('latin1').toLowerCase() === repeated.toString('latin1').toLowerCase();
}

function questionBytes(message: Buffer): Buffer {
  let offset = HEADER_BYTES;
  while (offset < message.length && (message[offset] ?? 0) !== 0) offset += (message[offset] ?? 0) + 1;
  return message.subarray(HEADER_BYTES, offset + 5);
}

/** Over TCP a message follows two bytes with its length (RFC 1035 section 4.2.2). */
export function withLengthPrefix(message: Buffer): Buffer {
  const length = Buffer.alloc(2);
  length.writeUInt16BE(message.length);
  return Buffer.concat([length, message]);
}
