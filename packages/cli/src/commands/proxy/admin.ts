import { get, type IncomingMessage } from 'node:http';
import { readAnswer } from '@lictor/base/system';
import type { NodeProxyStatus, ProxyStatus } from '@lictor/proxy/internal';
import { parseHostPort } from './config-source.ts';

export interface AdminAnswer {
  readonly status: number;
  /** The decoded JSON, or null for any other body. */
  readonly body: unknown;
}

const TIMEOUT_MS = 10_000;
/** Envoy's dump of a large mesh has tens of megabytes. */
const MAX_ANSWER_BYTES = 256 * 2 ** 20;

/** Reads a page of the admin endpoint of a proxy, built-in or Envoy. @throws Error */
export async function askAdmin(address: string, path: string): Promise<AdminAnswer> {
  const { host, port } = parseHostPort(address);
  const options = { host: host || '127.0.0.1', port, path, agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) };
  const response = await new Promise<IncomingMessage>((resolve, reject) => get(options, resolve).on('error', reject));
  return { status: response.statusCode ?? 0, body: parseOrNull((await readAnswer(response, MAX_ANSWER_BYTES)).toString('utf8')) };
}

/** Reads the status of a built-in proxy. For a node proxy, `proxyId` names one of its proxies or is empty. @throws Error */
export async function readProxyStatus(address: string, proxyId: string): Promise<ProxyStatus | NodeProxyStatus> {
  const answer = await askAdmin(address, proxyId === '' ? '/status' : `/status?proxy=${encodeURIComponent(proxyId)}`);
  const body = answer.body as (Partial<ProxyStatus> & Pick<Partial<NodeProxyStatus>, 'Proxies'>) | null;
  if (answer.status === 403) throw new Error('a sidecar shows its status only on its own machine');
  if (answer.status === 404 && proxyId !== '') throw new Error(`it serves no proxy with the ID ${JSON.stringify(proxyId)}`);
  if (body?.Proxies !== undefined) return body as NodeProxyStatus;
  if (body?.PlaintextCallers === undefined) throw new Error(`this is not the admin endpoint of a sidecar (status ${answer.status})`);
  return body as ProxyStatus;
}

function parseOrNull(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}
