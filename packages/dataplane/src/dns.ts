import { readFileSync } from 'node:fs';
import { createSplitDnsHandler, type DnsHandler, DnsServer } from '@lictor/api/internal';
import { messageOf } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import type { DataplaneDeps } from './deps.ts';
import type { ServerClient } from './server-client.ts';
import type { ServerLink } from './server-link.ts';

type Transport = 'udp' | 'tcp';

/** The queries that may wait for the servers. It is a quarter of the listener's limit, so that an outage leaves room for other names. */
const MAX_PENDING = 1024;
/** How long a query waits for the next server. Its sender has repeated it by then. */
const MOVE_WAIT_MS = 3000;
/** The C library uses no more either. */
const MAX_NAMESERVERS = 3;

/** Serves DNS from the servers, and with `dnsResolvConf` the names outside of their domain from the nameservers of that file. */
export async function startDnsProxy(deps: DataplaneDeps, link: ServerLink): Promise<DnsServer> {
  const { settings, clock, logger } = deps;
  const { dnsResolvConf: file, dnsDomain: domain } = settings;
  const inside = askServers(deps, link);
  const handler = file === '' ? inside : createSplitDnsHandler({ domain, inside, nameservers: readNameservers(file) }, deps);
  const server = new DnsServer({ host: settings.consulDnsBindAddr, port: settings.consulDnsBindPort }, { handler, clock, logger });
  await server.start();
  return server;
}

function readNameservers(file: string): readonly string[] {
  const nameservers = readFileSync(file, 'utf8').match(/(?<=^nameserver[ \t]+)[^\s#;]+/gm);
  if (nameservers === null) throw new LictorError('invalid-argument', `${file}: no line names a nameserver`);
  return nameservers.slice(0, MAX_NAMESERVERS);
}

/** Asks the latest server, and after a failure the next one. A query that fails there too gets no answer, so its sender repeats it. */
function askServers({ clock, logger }: DataplaneDeps, link: ServerLink): DnsHandler {
  let pending = 0;
  const ask = async (server: ServerClient | undefined, query: Buffer, transport: Transport): Promise<Buffer | undefined> => {
    const protocol = transport === 'tcp' ? 'PROTOCOL_TCP' : 'PROTOCOL_UDP';
    const answer = await server
      ?.call('hashicorp.consul.dns.Query', { msg: query.toString('base64'), protocol })
      .catch((error: unknown) => logger.debug('a DNS query has failed', { error: messageOf(error) }));
    return answer?.msg === undefined ? undefined : Buffer.from(answer.msg, 'base64');
  };
  const nextServer = async (former: ServerClient | undefined): Promise<ServerClient | undefined> => {
    const late = new AbortController();
    const timer = clock.setTimer(MOVE_WAIT_MS, () => late.abort());
    const server = await link.next(late.signal);
    timer.cancel();
    return server === former ? undefined : server;
  };
  return async (query, transport) => {
    if (pending >= MAX_PENDING) return undefined;
    pending++;
    const { latest } = link;
    const answer = (await ask(latest, query, transport)) ?? (await ask(await nextServer(latest), query, transport));
    pending--;
    return answer;
  };
}
