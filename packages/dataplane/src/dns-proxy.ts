import { DnsServer } from '@lictor/api';
import { messageOf } from '@lictor/base';
import type { DataplaneDeps, ServerLink } from './server-link.ts';

/** Passes DNS queries on to the latest server. When that fails a query gets no answer, and its sender repeats it. */
export async function startDnsProxy({ settings, clock, logger }: DataplaneDeps, link: ServerLink): Promise<DnsServer> {
  const handler = async (query: Buffer, transport: 'udp' | 'tcp'): Promise<Buffer | undefined> => {
    const protocol = transport === 'tcp' ? 'PROTOCOL_TCP' : 'PROTOCOL_UDP';
    const answer = await link.latest
      ?.call('hashicorp.consul.dns.Query', { msg: query.toString('base64'), protocol })
      .catch((error: unknown) => {
        logger.debug('a DNS query has failed', { error: messageOf(error) });
        return undefined;
      });
    return answer?.msg === undefined ? undefined : Buffer.from(answer.msg, 'base64');
  };
  const server = new DnsServer({ host: settings.consulDnsBindAddr, port: settings.consulDnsBindPort }, { handler, clock, logger });
  await server.start();
  return server;
}
