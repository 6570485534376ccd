import type { AddressInfo } from 'node:net';
import { doneWithin, messageOf, sleep } from '@lictor/base';
import type { ServiceRegistration } from '../../endpoints/agent-types.ts';
import { ApiError } from '../../errors.ts';
import type { AgentLink } from '../agent-link.ts';
import { hasListener } from './shared-port.ts';

/** Fields that replace those of a server's registration, such as `Address`, `Tags` and `Meta`. `Checks` are added to its own check. */
export type RegistrationOptions = Omit<ServiceRegistration, 'Name' | 'Kind' | 'Connect' | 'Proxy' | 'Check'>;

/** Where a server listens. */
export interface Binding extends AddressInfo {
  /** Whether other processes may listen on the same port, as the workers of `node:cluster` do. */
  readonly isShared: boolean;
}

const HEARTBEAT_MS = 5000;
const CHECK = { Name: 'Program is serving', TTL: '15s', Status: 'passing', DeregisterCriticalServiceAfter: '10m' } as const;

/**
 * Keeps a listening server registered until `signal` is aborted, and resolves when it is deregistered. The check is a TTL check for two
 * reasons: it fails when the event loop is blocked, although the kernel still accepts connections, and its heartbeat finds out when the
 * agent has lost the registration.
 *
 * Processes that share a port are one instance, because callers cannot choose among them. Each of them keeps the one registration alive,
 * and the last one to close removes it.
 */
export async function keepRegistered(link: AgentLink, bound: Binding, options: RegistrationOptions, signal: AbortSignal): Promise<void> {
  const { client, clock, service } = link;
  const { Address = ['0.0.0.0', '::'].includes(bound.address) ? '' : bound.address, Port = bound.port } = options;
  const { ID = [service, Address, Port].filter((part) => part !== '').join('-') } = options;
  const CheckID = `service:${ID}:serving`;
  const registration = { ...options, ID, Name: service, Address, Port, Connect: { Native: true }, Check: { ...CHECK, CheckID } };
  let lastProblem = '';
  // `signal` does not abort a call, because an aborted registration could still take effect after the deregistration.
  const attempt = async (what: string, call: (options: { signal: AbortSignal }) => Promise<void>): Promise<boolean> => {
    const timeout = new AbortController();
    try {
      if (!(await doneWithin(clock, HEARTBEAT_MS, call({ signal: timeout.signal })))) throw new Error('the agent does not answer');
      lastProblem = '';
      return true;
    } catch (error) {
      timeout.abort();
      const message = messageOf(error);
      const isUnknown = error instanceof ApiError && error.status === 404;
      if (!isUnknown && message !== lastProblem) link.warn(`failed to ${what} ${ID}`, message);
      lastProblem = message;
      return false;
    }
  };
  const register = (): Promise<boolean> => attempt('register', (limit) => client.agent.registerService(registration, limit));
  let isRegistered = false;
  link.instanceIds.add(ID);
  while (!signal.aborted) {
    isRegistered &&= await attempt('pass the check of', (limit) => client.agent.updateCheck(CheckID, 'passing', '', limit));
    isRegistered ||= await register();
    await sleep(clock, HEARTBEAT_MS, signal).catch(() => undefined);
  }
  link.instanceIds.delete(ID);
  const isStillNeeded = async (): Promise<boolean> => {
    if (!bound.isShared || !(await hasListener(bound, clock))) return false;
    if (options.ID === undefined) return true;
    // A program may give each worker an ID of its own. This registration is then needed only while the port has no other.
    let isOnlyOne = true;
    await attempt('list the instances beside', async (limit) => {
      const all = Object.values(await client.agent.services(limit));
      isOnlyOne = !all.some((other) => other.ID !== ID && other.Service === service && other.Address === Address && other.Port === Port);
    });
    return isOnlyOne;
  };
  if (await isStillNeeded()) return;
  await attempt('deregister', (limit) => client.agent.deregisterService(ID, limit));
  // A worker that has started meanwhile may have registered just before the deregistration, and would be left without an entry.
  if (options.ID === undefined && (await isStillNeeded())) await register();
}
