import { withParameter } from '../text/path.ts';
import { type Flags, formatCommand, quote } from '../text/shell.ts';
import { remoteDatacenter } from './location.ts';
import { token } from './session.ts';

type Method = 'GET' | 'PUT' | 'POST' | 'DELETE';

/** Something that the UI can do, and the command that does the same. */
export interface Operation {
  readonly command: string;
  /** Performs the operation. It is absent when only the command can do so. */
  readonly run?: () => Promise<unknown>;
}

/** An answer of the agent that is not a success. Its message is the agent's text. */
export class HttpError extends Error {
  readonly status: number;

  constructor(status: number, text: string) {
    super(text.trim() || `The agent has answered with status ${status}.`);
    this.status = status;
  }
}

export function inDatacenter(target: string): string {
  const remote = remoteDatacenter.value;
  return remote === undefined ? target : withParameter(target, 'dc', remote);
}

/** Sends every request of the UI. Redirects are refused, because the token would follow them. @throws HttpError */
export async function fetchAgent(url: string, init: RequestInit = {}, secret = token.peek()): Promise<Response> {
  // No other site can send this content type, so the agent accepts it also behind a reverse proxy that rewrites Host.
  const type = init.method === 'POST' && { 'Content-Type': 'application/json' };
  const headers = { ...type, ...(secret !== '' && { 'X-Consul-Token': secret }) };
  const response = await fetch(url, { ...init, headers, redirect: 'error', cache: 'no-store' });
  if (!response.ok) throw new HttpError(response.status, await response.text());
  return response;
}

export async function fetchJson<Value>(...request: Parameters<typeof fetchAgent>): Promise<Value> {
  return (await (await fetchAgent(...request)).json()) as Value;
}

export function send(method: Method, target: string, body?: object | string): Promise<Response> {
  const content = typeof body === 'object' && !(body instanceof Blob) ? JSON.stringify(body) : body;
  return fetchAgent(inDatacenter(target), { method, body: content ?? null });
}

export async function call<Value>(method: Method, target: string, body?: object | string): Promise<Value> {
  return (await (await send(method, target, body)).json()) as Value;
}

/** Writes only if the object still has this index, or does not exist when the index is 0. */
export async function compareAndSet(method: Method, target: string, index: number, body?: object | string): Promise<void> {
  if (await call<boolean>(method, withParameter(target, 'cas', String(index)), body)) return;
  throw conflict(index);
}

/**
 * Checks the index of an object whose API has no compare-and-set. Another writer can then only interfere between this read and the
 * following write.
 */
export async function requireIndex(target: string, index: number): Promise<void> {
  if ((await call<{ readonly ModifyIndex: number }>('GET', target)).ModifyIndex !== index) throw conflict(index);
}

function conflict(index: number): Error {
  return new Error(`Nothing was changed, because it ${index === 0 ? 'exists already' : 'was modified or deleted in the meantime'}.`);
}

/** Formats a command for the datacenter that the page shows. */
export function lictor(subcommand: string, flags: Flags, ...args: readonly string[]): string {
  return formatCommand(subcommand, { datacenter: remoteDatacenter.value, ...flags }, args);
}

/** Formats a request to the datacenter that the page shows. As for curl, the data `@-` is the standard input. */
export function curl(method: Method, target: string, data?: string): string {
  const option = data === undefined ? '' : ` --data-binary ${quote(data)}`;
  return `curl -X ${method} -H "X-Consul-Token: $CONSUL_HTTP_TOKEN"${option} ${quote(location.origin + inDatacenter(target))}`;
}

/** Wraps one request as an operation. Its command is a call of curl, unless the caller gives one of `lictor`. */
export function operation(
  method: Method,
  target: string,
  { body, command }: { body?: object; command?: string | undefined } = {},
): Required<Operation> {
  return { command: command ?? curl(method, target, body && JSON.stringify(body)), run: () => send(method, target, body) };
}

export function saveFile(name: string, content: BlobPart): void {
  const href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  URL.revokeObjectURL(href);
}
