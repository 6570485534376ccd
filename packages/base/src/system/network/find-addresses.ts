import { createSocket } from 'node:dgram';
import { lookup, Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { isIPv4 } from 'node:net';
import { hostname } from 'node:os';
import { shareCalls } from '../../concurrency.ts';
import { doneWithin } from '../../ports/clock.ts';
import { errorCodeOf } from '../../unknown.ts';
import { systemClock } from '../clock.ts';
import { planLookup, type ResolverFiles } from './lookup-plan.ts';

/** The second attempt waits twice as long, so a silent server is given up after about as long as by the C library. */
const QUERY_OPTIONS = { timeout: 3000, tries: 2 };
/** How long a final answer for IPv4 waits for the IPv6 one. Some name servers never answer AAAA questions (RFC 4074). */
const OTHER_FAMILY_MS = 300;
/** Searching a longer hosts file would block the event loop, so the C library does it. */
const MAX_HOSTS_BYTES = 256 * 1024;
/** A question is cancelled only when the answer for IPv4 is final. */
const NO_SUCH_NAME: readonly unknown[] = ['ENOTFOUND', 'ENODATA', 'EBADNAME', 'ECANCELLED'];
const DISCARD_PORT = 9;

/**
 * Finds the addresses of a lower-case name. Node runs only two calls of getaddrinfo at a time, so two names whose server is silent would
 * delay all others. Like Go, this function reads the hosts file and asks the name servers itself, which needs no thread. The C library is
 * called only for names that they do not know, and for configurations that only it understands.
 * @throws Error with the code ENOTFOUND when the name does not exist, and with another code when that is unknown
 */
export async function findAddresses(name: string): Promise<readonly string[]> {
  const files = await readResolverFiles().catch(() => undefined);
  const plan = files && planLookup(name, files);
  if (plan?.kind === 'hosts') return plan.addresses;
  try {
    for (const candidate of plan?.kind === 'dns' ? plan.names : []) {
      const addresses = await askNameServers(candidate);
      if (addresses.length > 0) return await withoutUnroutable(addresses);
    }
  } catch (cause) {
    const outage = Object.assign(new Error(`lookup ${name}: the name servers gave no answer (${errorCodeOf(cause)})`, { cause }), {
      code: 'EAI_AGAIN',
      hostname: name,
    });
    if (errorCodeOf(cause) === 'ETIMEOUT') throw outage;
    return askSystem(name).catch(() => Promise.reject(outage));
  }
  return askSystem(name);
}

/** The result is undefined when the files alone do not tell how the C library resolves names. */
const readResolverFiles = shareCalls(async (): Promise<ResolverFiles | undefined> => {
  if (process.platform !== 'linux' || ['LOCALDOMAIN', 'RES_OPTIONS', 'HOSTALIASES'].some((name) => name in process.env)) return undefined;
  const read = (name: string): Promise<string> =>
    readFile(`/etc/${name}`, 'latin1').catch((error: Error) => (errorCodeOf(error) === 'ENOENT' ? '' : Promise.reject(error)));
  const [nsswitch, hosts, resolvConf] = await Promise.all([read('nsswitch.conf'), read('hosts'), read('resolv.conf')]);
  return hosts.length > MAX_HOSTS_BYTES ? undefined : { nsswitch, hosts, resolvConf, hostname: hostname() };
});

async function askSystem(name: string): Promise<readonly string[]> {
  return (await lookup(name, { all: true })).map(({ address }) => address);
}

/** Returns no address when the name servers say that there is none. */
async function askNameServers(name: string): Promise<readonly string[]> {
  // A new resolver has the current servers of resolv.conf, and no cached answers.
  const resolver = new Resolver(QUERY_OPTIONS);
  const questions = [resolver.resolve4(name), resolver.resolve6(name)] as const;
  const settled = Promise.allSettled(questions);
  const isFinal = await questions[0].then(
    (found) => found.length > 0,
    (error: unknown) => errorCodeOf(error) === 'ENOTFOUND',
  );
  if (isFinal && !(await doneWithin(systemClock, OTHER_FAMILY_MS, settled))) resolver.cancel();
  const answers = await settled;
  const addresses = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
  if (addresses.length > 0) return addresses;
  for (const answer of answers) if (answer.status === 'rejected' && !NO_SUCH_NAME.includes(errorCodeOf(answer.reason))) throw answer.reason;
  return [];
}

/** Of a name with both families, leaves out the family to which this machine has no route (RFC 6724, section 6, rule 1). */
async function withoutUnroutable(addresses: readonly string[]): Promise<readonly string[]> {
  const families = [addresses.filter((address) => isIPv4(address)), addresses.filter((address) => !isIPv4(address))];
  if (families.some((family) => family.length === 0)) return addresses;
  const routable = (await Promise.all(families.map(async (family) => ((await hasRoute(family[0]!)) ? family : [])))).flat();
  return routable.length > 0 ? routable : addresses;
}

/** Connecting a UDP socket looks up the route, and sends nothing. */
async function hasRoute(address: string): Promise<boolean> {
  const socket = createSocket(isIPv4(address) ? 'udp4' : 'udp6');
  try {
    socket.connect(DISCARD_PORT, address);
    await once(socket, 'connect');
    return true;
  } catch {
    return false;
  } finally {
    socket.close();
  }
}
