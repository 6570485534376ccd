import { isIP } from 'node:net';
import { doneWithin, shuffled, sleep } from '@lictor/base';
import { outputOf, resolveHost } from '@lictor/base/system';
import type { DataplaneDeps } from './deps.ts';
import type { Retries } from './retries.ts';
import type { ServerClient } from './server-client.ts';

export interface ServerSearch {
  /** The addresses that a server has announced. */
  readonly known: readonly string[];
  /** The addresses that were left lately. They are dialled only when no other answers soon. */
  readonly avoided: ReadonlySet<string>;
  readonly retries: Retries;
  readonly signal: AbortSignal;
  connect(host: string): ServerClient;
  onError(error: unknown): void;
}

const EXEC = 'exec=';
/** The time for which one address is dialled alone. An address of a machine without power never refuses, so it cannot be waited for. */
const STAGGER_MS = 100;
const HEAD_START_MS = 500;
/** A command may ask a cloud's API, which has a rate limit. */
const MIN_EXEC_PAUSE_MS = 2000;

/**
 * Returns a connection to the first server that answers. The known addresses and those of the setting `addresses` are tried side by side,
 * so neither servers that have all moved nor a nameserver that is down delay the other way.
 * @throws the signal's reason
 */
export async function findServer(search: ServerSearch, { settings, clock, random, metrics }: DataplaneDeps): Promise<ServerClient> {
  const { known, avoided, retries } = search;
  search.signal.throwIfAborted();
  const over = new AbortController();
  const { signal } = over;
  const found = Promise.withResolvers<ServerClient>();
  search.signal.addEventListener('abort', () => found.reject(search.signal.reason), { signal });
  const dialling = new Map<string, ServerClient>();
  const hasPreferred = known.some((host) => !avoided.has(host));
  const avoidUntilMs = clock.monotonic() + (hasPreferred ? HEAD_START_MS : 0);

  const dial = async (host: string): Promise<void> => {
    try {
      const client = search.connect(host);
      dialling.set(host, client);
      await client.call('grpc.health.v1.HealthCheck', {});
      if (signal.aborted) return;
      dialling.delete(host);
      over.abort();
      found.resolve(client);
    } catch (error) {
      dialling.get(host)?.close();
      dialling.delete(host);
      if (!signal.aborted) search.onError(error);
    }
  };
  const dialInTurn = async (hosts: readonly string[]): Promise<void> => {
    for (const host of shuffled(hosts, random).toSorted((a, b) => Number(avoided.has(a)) - Number(avoided.has(b)))) {
      const isEarly = avoided.has(host) && clock.monotonic() < avoidUntilMs;
      if (!signal.aborted && !isEarly && !dialling.has(host)) await doneWithin(clock, STAGGER_MS, dial(host));
    }
  };
  const tryKnown = async (): Promise<void> => {
    for (; !signal.aborted; await retries.pause(signal)) await dialInTurn(known);
  };
  const tryResolved = async (): Promise<void> => {
    const minPauseMs = settings.addresses.startsWith(EXEC) ? MIN_EXEC_PAUSE_MS : undefined;
    if (hasPreferred) await sleep(clock, STAGGER_MS, signal).catch(() => undefined);
    for (; !signal.aborted; await retries.pause(signal, minPauseMs)) {
      try {
        const startedMs = clock.monotonic();
        const hosts = await findHosts(settings.addresses, signal);
        metrics.addSample('discover_servers_duration', clock.monotonic() - startedMs);
        await dialInTurn(hosts.filter((host) => !known.includes(host)));
      } catch (error) {
        if (!signal.aborted) search.onError(error);
      }
    }
  };

  void tryKnown();
  void tryResolved();
  try {
    return await found.promise;
  } finally {
    over.abort();
    for (const client of dialling.values()) client.close();
  }
}

/** Returns the servers' IP addresses from DNS, or from the output of `exec=COMMAND`. The command runs without a shell. */
async function findHosts(addresses: string, signal: AbortSignal): Promise<readonly string[]> {
  if (!addresses.startsWith(EXEC)) return [...(await resolveHost(addresses))];
  const [program = '', ...args] = addresses.slice(EXEC.length).trim().split(/\s+/);
  const hosts = (await outputOf(program, args, { signal })).trim().split(/\s+/);
  if (hosts.some((host) => isIP(host) === 0)) throw new Error(`${program} must print IP addresses, and nothing else`);
  return hosts;
}
