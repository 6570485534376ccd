import { X509Certificate } from 'node:crypto';
import { isObject } from '@lictor/base';
import type { CaRoots, IssuedCert } from '@lictor/protocol/internal';
import { TestAgent } from '../support/agent.ts';

/** The management token of a Lictor agent before the restore. */
export const OWN_TOKEN = '11c70000-0000-4000-8000-000000000001';
export const OWN_NODE = 'lictor';

export interface Answer {
  readonly index: number;
  readonly body: unknown;
}

/** The HTTP API of an agent of either program, with a token. */
export class Api {
  readonly address: string;
  readonly token: string;

  constructor(address: string, token: string) {
    this.address = address;
    this.token = token;
  }

  fetch(path: string, init: RequestInit = {}): Promise<Response> {
    return fetch(`http://${this.address}${path}`, { ...init, headers: { 'X-Consul-Token': this.token } });
  }

  async read(path: string, init: RequestInit = {}): Promise<Answer> {
    const response = await this.fetch(path, init);
    const text = await response.text();
    if (!response.ok) throw new Error(`${init.method ?? 'GET'} ${path}: ${response.status} ${text}`);
    return { index: Number(response.headers.get('X-Consul-Index')), body: JSON.parse(text === '' ? 'null' : text) };
  }

  async get<T>(path: string): Promise<T> {
    return (await this.read(path)).body as T;
  }

  async write<T = { ID: string }>(path: string, body?: unknown, method = 'PUT'): Promise<T> {
    return (await this.read(path, { method, body: Buffer.isBuffer(body) ? new Uint8Array(body) : JSON.stringify(body) })).body as T;
  }
}

export async function startLictor(...flags: readonly string[]): Promise<TestAgent> {
  const acl = `acl { enabled = true, default_policy = "deny", tokens { initial_management = "${OWN_TOKEN}" } }`;
  return (await TestAgent.create()).start('-dev', `-node=${OWN_NODE}`, `-hcl=${acl}`, ...flags);
}

/**
 * Makes the answers of Consul and Lictor comparable. It drops zero values, because the versions of Consul have different fields, and the
 * rows that are about the servers themselves.
 */
export function comparable(value: unknown, ignoredFields: readonly string[] = []): unknown {
  if (Array.isArray(value)) {
    const items = value.filter((item) => !isOwnRow(item)).map((item) => comparable(item, ignoredFields));
    // Consul lists tokens in the order of their secrets.
    return items.length === 0 ? undefined : items.toSorted((left, right) => accessorOf(left).localeCompare(accessorOf(right)));
  }
  if (!isObject(value)) return value || undefined;
  // The hash of a config entry is Lictor's own, so that writing the same entry again changes nothing.
  const ignored = typeof value['Hash'] === 'number' ? [...ignoredFields, 'Hash'] : ignoredFields;
  const fields = Object.entries(value).flatMap(([name, member]) => {
    const kept = ignored.includes(name) ? undefined : comparable(member, ignoredFields);
    return kept === undefined ? [] : [[name, kept] as const];
  });
  return fields.length === 0 ? undefined : Object.fromEntries(fields);
}

function accessorOf(item: unknown): string {
  return isObject(item) && typeof item['AccessorID'] === 'string' ? item['AccessorID'] : '';
}

function isOwnRow(row: unknown): boolean {
  if (!isObject(row)) return false;
  // The leader keeps the built-in policies current.
  const isBuiltIn = typeof row['ID'] === 'string' && row['ID'].startsWith('00000000-');
  return isBuiltIn || row['Node'] === OWN_NODE || row['SecretID'] === OWN_TOKEN;
}

/** Whether the leaf's chain leads to the active root. */
export function isTrusted({ CertPEM }: IssuedCert, { Roots }: CaRoots): boolean {
  const leaf = new X509Certificate(CertPEM);
  return Roots.some(({ Active, RootCert }) => Active && leaf.verify(new X509Certificate(RootCert).publicKey));
}
