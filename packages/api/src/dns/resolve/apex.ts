import { nodeAddresses } from '@lictor/mesh/internal';
import { type AnswerRecord, type DnsRecord, isWritableName, RCODE, type Resolution, TYPE } from '../record.ts';
import { addressRecords, resolutionWith } from './address-records.ts';
import { NO_RECORDS, NO_SUCH_NAME, type ResolveContext, toSeconds } from './context.ts';
import { healthyInstances } from './service.ts';

const MAX_NAMESERVERS = 3;
const CONSUL: Parameters<typeof healthyInstances>[1] = { kind: 'service', service: 'consul', tag: '', datacenter: '' };

/**
 * Resolves the domain itself, which has an SOA record and nameservers. Other types get an empty answer: NXDOMAIN would mean that no name
 * below exists either (RFC 8020).
 */
export async function resolveApex(context: ResolveContext, name: string, type: number): Promise<Resolution> {
  if (type !== TYPE.SOA && type !== TYPE.NS && type !== TYPE.ANY) return NO_RECORDS;
  const nameservers = await nameserverAnswers(context, name);
  const glue = type === TYPE.SOA ? nameservers.flatMap(({ additionals }) => additionals) : [];
  const soa: AnswerRecord = { record: soaRecord(context), additionals: glue };
  if (type === TYPE.NS) return { rcode: RCODE.NOERROR, answers: nameservers, authorities: [] };
  const answers = type === TYPE.ANY ? [soa, ...nameservers] : [soa];
  return { rcode: RCODE.NOERROR, answers, authorities: type === TYPE.SOA ? nameservers.map(({ record }) => record) : [] };
}

/** The SOA record. Its serial is the time, as in Consul: it only has to grow, because the zone is never transferred. */
export function soaRecord(context: ResolveContext): DnsRecord {
  const { soa } = context.config.dns;
  return {
    type: 'SOA',
    name: context.domain,
    ttlSeconds: soa.minTtl,
    soa: {
      ...soa,
      primary: `ns.${context.domain}`,
      mailbox: `hostmaster.${context.domain}`,
      serial: Math.floor(context.clock.now() / 1000),
    },
  };
}

async function nameserverAnswers(context: ResolveContext, name: string): Promise<AnswerRecord[]> {
  const servers = await healthyInstances(context, CONSUL);
  const ttlSeconds = toSeconds(context.config.dns.nodeTtlMs);
  const answers = servers.map(({ Node: node }): AnswerRecord => {
    const target = `${node.Node}.node.${context.config.datacenter}.${context.domain}`;
    const additionals = addressRecords(target, nodeAddresses(context.config, node), ttlSeconds);
    return { record: { type: 'NS', name, target, ttlSeconds }, additionals };
  });
  return answers.filter(({ record }) => record.type === 'NS' && isWritableName(record.target)).slice(0, MAX_NAMESERVERS);
}

/** Resolves `ns.<domain>` to the nameservers' addresses. */
export async function resolveNameserver(context: ResolveContext, name: string, type: number): Promise<Resolution> {
  const servers = await healthyInstances(context, CONSUL);
  if (servers.length === 0) return NO_SUCH_NAME;
  const ttlSeconds = toSeconds(context.config.dns.nodeTtlMs);
  const records = servers
    .slice(0, MAX_NAMESERVERS)
    .flatMap(({ Node: node }) => addressRecords(name, nodeAddresses(context.config, node), ttlSeconds));
  return resolutionWith(type, records);
}
