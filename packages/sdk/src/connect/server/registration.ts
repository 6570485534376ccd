import type { AddressInfo } from 'node:net';
import { doneWithin, sleep } from '@lictor/protocol';
import type { ServiceRegistration } from '../../endpoints/agent-types.ts';
import { ApiError } from '../../errors.ts';
import type { Membership } from '../membership.ts';
import { toError } from '../mesh-error.ts';

/** Fields that replace those of a server's registration, such as `Address`, `Tags` and `Meta`. `Checks` are added to its own check. */
export type RegistrationOptions = Omit<ServiceRegistration, 'Name' | 'Kind' | 'Connect' | 'Proxy' | 'Check'>;

const HEARTBEAT_MS = 5000;
const CHECK = { Name: 'Program is serving', TTL: '15s', Status: 'passing', DeregisterCriticalServiceAfter: '10m' } as const;

/**
 * Keeps a listening server registered until `signal` is aborted, and resolves when it is deregistered. A TTL check also notices a blocked
 * event loop, for which the kernel would still accept connections, and its heartbeat notices an agent that has lost the registration.
 */
export async function keepRegistered(
  membership: Membership,
  bound: AddressInfo,
  options: RegistrationOptions,
  signal: AbortSignal,
): Promise<void> {
  const { client, clock, service } = membership;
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
      const { message } = toError(error);
      const isUnknown = error instanceof ApiError && error.status === 404;
      if (!isUnknown && message !== lastProblem) membership.warn(`failed to ${what} ${ID}`, message);
      lastProblem = message;
      return false;
    }
  };
  let isRegistered = false;
  while (!signal.aborted) {
    isRegistered &&= await attempt('pass the check of', (limit) => client.agent.updateCheck(CheckID, 'passing', '', limit));
    isRegistered ||= await attempt('register', (limit) => client.agent.registerService(registration, limit));
    await sleep(clock, HEARTBEAT_MS, signal).catch(() => undefined);
  }
  await attempt('deregister', (limit) => client.agent.deregisterService(ID, limit));
}
