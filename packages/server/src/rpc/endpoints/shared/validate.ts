import { findServiceProblems, isAnyAddress, joinProblems } from '@lictor/mesh/internal';
import { type HealthCheck, LictorError, type NodeService, rejected } from '@lictor/protocol/internal';
import { isName } from '../../../fsm/catalog/guards.ts';

/**
 * Validates a node for every kind of write, in Consul's order and with its messages.
 * @throws LictorError `rejected`
 */
export function assertNode(node: { readonly Node: string; readonly ID: string }): void {
  if (node.Node === '') throw rejected('Must provide node');
  const problem = node.ID === '' ? undefined : uuidProblem(node.ID);
  if (problem !== undefined) throw rejected(`Bad node ID: ${problem}`);
  assertNames(node.Node);
}

/**
 * Validates a service instance for registrations and transactions, in Consul's order and with its messages.
 * @throws LictorError `rejected`
 */
export function assertService(service: NodeService): void {
  const problems = findServiceProblems(service);
  if (problems.length > 0) throw rejected(joinProblems(problems));
  if (service.ID !== '' && service.Service === '') {
    throw rejected('Must provide service name (Service.Service) when service ID is provided');
  }
  if (service.ID === '' && service.Service === '') {
    throw rejected('failed inserting service: failed inserting service: object missing primary index');
  }
  if (isAnyAddress(service.Address)) throw rejected('Invalid service address');
  assertNames(service.ID, service.Service);
}

/**
 * Validates a check for registrations and transactions. It needs an ID, because a removal without one removes the whole node.
 * @throws LictorError
 */
export function assertCheck(check: HealthCheck): void {
  if (check.CheckID === '') throw rejected('Must provide a CheckID or a Name for a check');
  assertNames(check.Node, check.CheckID, check.ServiceID);
}

/** Only the stream of a peering writes the rows of a peer. @throws LictorError `rejected` */
export function refusePeers(parts: readonly ({ readonly PeerName: string } | undefined)[]): void {
  if (parts.some((part) => part?.PeerName)) throw rejected('cannot register requests with PeerName in them');
}

/** Rejects names with control characters, because composite keys use one as separator. Consul accepts them. */
function assertNames(...names: readonly string[]): void {
  const bad = names.find((name) => !isName(name));
  if (bad !== undefined)
    throw new LictorError('invalid-argument', `Invalid name ${JSON.stringify(bad)}: control characters are not allowed`);
}

const LENGTH = 36;
const DASHES: readonly number[] = [8, 13, 18, 23];

/** Returns why the text is not a UUID, in the words of Consul's parser. */
function uuidProblem(text: string): string | undefined {
  if (text.length !== LENGTH) return 'uuid string is wrong length';
  if (DASHES.some((position) => text[position] !== '-')) return 'uuid is improperly formatted';
  const bad = /[^0-9a-fA-F]/.exec(text.replace(/^(.{8})-(.{4})-(.{4})-(.{4})-/, '$1$2$3$4'));
  if (bad === null) return undefined;
  const code = bad[0].codePointAt(0) ?? 0;
  return `encoding/hex: invalid byte: U+${code.toString(16).toUpperCase().padStart(4, '0')} '${bad[0]}'`;
}

/**
 * Checks an id like the index lookup in Consul's state store, with its messages.
 * @throws LictorError `code` with `prefix` and the reason
 */
export function assertLookupId(text: string, code: 'rejected' | 'invalid-argument', prefix: string): void {
  const hyphens = text.split('-').length - 1;
  const digits = text.replaceAll('-', '');
  let reason: string | undefined;
  if (text.length !== LENGTH) reason = `UUID must be ${LENGTH} characters`;
  else if (hyphens > DASHES.length) reason = `UUID should have maximum of ${DASHES.length} "-"; got ${hyphens}`;
  else if (digits.length % 2 !== 0) reason = 'Input (without hyphens) must be even length';
  else if (/[^0-9a-fA-F]/.test(digits)) reason = 'Invalid UUID: encoding/hex: invalid byte';
  if (reason !== undefined) throw new LictorError(code, prefix + reason);
}
