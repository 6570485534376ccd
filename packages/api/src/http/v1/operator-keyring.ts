import { type CallOptions, type KeyringOperation, type KeyringReport, keyringRequest, LictorError } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import { badRequest } from '../errors.ts';
import { EMPTY_REPLY, type Reply, valueReply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { readJsonBody } from '../request/json-body.ts';
import { parseGoBoolean } from '../request/strconv.ts';
import { acl, type Route } from '../routing/route.ts';

/** /v1/operator/keyring: the gossip keys of every pool in every datacenter. */
export const operatorKeyringRoutes = [
  { method: 'GET', path: '/v1/operator/keyring', acl: acl.server('keyring', 'read'), handle: list },
  { method: 'POST', path: '/v1/operator/keyring', acl: acl.server('keyring', 'write'), handle: changeHandler('install') },
  { method: 'PUT', path: '/v1/operator/keyring', acl: acl.server('keyring', 'write'), handle: changeHandler('use') },
  { method: 'DELETE', path: '/v1/operator/keyring', acl: acl.server('keyring', 'write'), handle: changeHandler('remove') },
] as const satisfies readonly Route[];

const MAX_RELAYS = 5;

interface KeyringCall {
  readonly operation: KeyringOperation;
  /** The key in base64; empty for `list`. */
  readonly key: string;
  readonly relays: number;
}

async function list(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const relays = parseRelays(request);
  const order: KeyringCall = { operation: 'list', key: '', relays };
  const reports = parseLocalOnly(request)
    ? await inDatacenter('', order, false, request, deps)
    : await inAllDatacenters(order, request, deps);
  throwErrors(reports);
  return valueReply(request, reports.map(reportJson));
}

function changeHandler(operation: Exclude<KeyringOperation, 'list'>): Route['handle'] {
  return async (request, deps) => {
    const { Key: key } = await readJsonBody(request, keyringRequest, { ignoredKeys: ['Token', 'RelayFactor', 'LocalOnly'] });
    const relays = parseRelays(request);
    if (parseLocalOnly(request)) throw badRequest('Invalid use of local-only: local-only can only be set for list requests');
    throwErrors(await inAllDatacenters({ operation, key, relays }, request, deps));
    return EMPTY_REPLY;
  };
}

/**
 * Runs an operation in the pools of every datacenter, through a server of each. A datacenter that cannot be reached adds an error to the
 * reports.
 */
async function inAllDatacenters(order: KeyringCall, request: ApiRequest, deps: ApiDeps): Promise<readonly KeyringReport[]> {
  const { value: datacenters } = await deps.server.call('Catalog.ListDatacenters', {}, anyServerOptions(request, ''));
  const others = datacenters.filter((name) => name !== request.config.datacenter).toSorted();
  const reports = await Promise.all([
    inDatacenter('', order, true, request, deps),
    ...others.map((name) =>
      inDatacenter(name, order, false, request, deps).catch((thrown: unknown) => [failedReport(name, LictorError.from(thrown))]),
    ),
  ]);
  return reports.flat();
}

async function inDatacenter(
  datacenter: string,
  order: KeyringCall,
  wan: boolean,
  request: ApiRequest,
  deps: ApiDeps,
): Promise<readonly KeyringReport[]> {
  return (await deps.server.call('Operator.Keyring', { ...order, wan }, anyServerOptions(request, datacenter))).value;
}

/** Options for a call that any server may answer, because keys can be changed without a leader. */
function anyServerOptions({ token }: ApiRequest, datacenter: string): CallOptions {
  return { token, datacenter, query: { consistency: 'stale' } };
}

function failedReport(datacenter: string, error: LictorError): KeyringReport {
  return { WAN: false, Datacenter: datacenter, Messages: {}, Keys: {}, PrimaryKeys: {}, NumNodes: 0, Error: error.message };
}

/** Reports the errors of all pools in the format of hashicorp/go-multierror. @throws LictorError when a pool reported any */
function throwErrors(reports: readonly KeyringReport[]): void {
  const errors = reports.flatMap(({ WAN, Datacenter, Messages, Error: error }) =>
    error === ''
      ? []
      : [`${WAN ? 'WAN' : `${Datacenter} (LAN)`} error: ${error}`, ...Object.entries(Messages).map(([name, text]) => `${name}: ${text}`)],
  );
  if (errors.length === 0) return;
  const head = errors.length === 1 ? '1 error' : `${errors.length} errors`;
  throw new LictorError('rejected', `${head} occurred:\n${errors.map((error) => `\t* ${error}\n`).join('')}\n`);
}

function reportJson({ Messages, Error: _error, Keys, PrimaryKeys, WAN, Datacenter, NumNodes }: KeyringReport): object {
  const messages = Object.keys(Messages).length > 0 ? { Messages } : {};
  return { WAN, Datacenter, Segment: '', ...messages, Keys, PrimaryKeys, NumNodes };
}

function parseRelays({ query }: ApiRequest): number {
  const text = query.get('relay-factor');
  if (text === '') return 0;
  if (!/^[+-]?\d{1,18}$/.test(text))
    throw badRequest(`Error parsing relay factor: strconv.Atoi: parsing ${JSON.stringify(text)}: invalid syntax`);
  const relays = Number(text);
  if (relays < 0 || relays > MAX_RELAYS) throw badRequest('Invalid relay-factor: Relay factor must be in range: [0, 5]');
  return relays;
}

function parseLocalOnly({ query }: ApiRequest): boolean {
  const text = query.get('local-only');
  if (text === '') return false;
  const isLocal = parseGoBoolean(text);
  if (isLocal === undefined)
    throw badRequest(`Error parsing local-only: strconv.ParseBool: parsing ${JSON.stringify(text)}: invalid syntax`);
  return isLocal;
}
