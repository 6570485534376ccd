import { hash } from 'node:crypto';
import { join } from 'node:path';
import {
  InputError,
  decode,
  DecodeError,
  joinInputErrors,
  LictorError,
  locateFaults,
  parseInputJson,
  schema,
} from '@lictor/protocol/internal';
import { EMPTY_MEMBERSHIP, type Membership, systemFiles } from '@lictor/raft/internal';
import { writeSmallFile } from './small-files.ts';

/** An operator's file that `recoverPeers` applies at the next start, and then renames. */
export const PEERS_FILE = 'peers.json';

const peers = schema.list(schema.object({ id: schema.string(), address: schema.string(), non_voter: schema.boolean() }));

export interface Peer {
  readonly id: string;
  /** `ip:port` of its RPC port. */
  readonly address: string;
}

/**
 * The file in Consul's format for Raft protocol 3: a list of objects with `id`, `address` and `non_voter`. The same servers always give the same
 * bytes, because the id of the recovered cluster is derived from them: servers that are recovered on different machines must get the same id.
 */
export function encodePeers(peers: readonly Peer[], nonVoters: readonly string[] = []): string {
  const sorted = [...peers].sort((left, right) => (left.id < right.id ? -1 : 1));
  return `${JSON.stringify(
    sorted.map(({ id, address }) => ({ id, address, non_voter: nonVoters.includes(id) })),
    undefined,
    2,
  )}\n`;
}

/** Identifies the content of a file, regardless of its formatting and order. */
export function digestPeers({ addresses, learners }: Membership): string {
  const listed = Object.entries(addresses).map(([id, address]) => ({ id, address }));
  return hash('sha256', encodePeers(listed, learners));
}

/** @throws LictorError `invalid-argument`, whose message names the line of a syntax or type error */
export function parsePeers(text: string): Membership {
  const addresses: Record<string, string> = {};
  const voters: string[] = [];
  const learners: string[] = [];
  for (const { id, address, non_voter: nonVoter } of decodePeers(text)) {
    if (id === '' || address === '') throw refused('each server needs "id" and "address", and may have "non_voter"');
    if (Object.hasOwn(addresses, id)) throw refused(`${id} is listed twice`);
    addresses[id] = address;
    (nonVoter ? learners : voters).push(id);
  }
  if (voters.length === 0) throw refused('there must be at least one voter');
  return { ...EMPTY_MEMBERSHIP, voters: voters.sort(), learners: learners.sort(), addresses };
}

function decodePeers(text: string): schema.Infer<typeof peers> {
  try {
    const document = parseInputJson(text, PEERS_FILE);
    if (!Array.isArray(document.value)) throw refused('not a list of servers');
    try {
      return decode(peers, document.value, { source: document });
    } catch (error) {
      throw error instanceof DecodeError ? joinInputErrors(locateFaults(error, document)) : error;
    }
  } catch (error) {
    throw error instanceof InputError ? new LictorError('invalid-argument', error.detail, { cause: error }) : error;
  }
}

function refused(reason: string): LictorError {
  return new LictorError('invalid-argument', `${PEERS_FILE}: ${reason}`);
}

/** Writes peers.json into a server's data directory; it is complete and durable when this resolves. */
export async function writePeers(dataDir: string, peers: readonly Peer[]): Promise<void> {
  await writeSmallFile(systemFiles(join(dataDir, 'raft')), PEERS_FILE, encodePeers(peers));
}
