import { seededRandom, silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import type { RuntimeConfig } from '@lictor/config/internal';
import { createTestConfig } from '@lictor/config/internal/testing';
import { type CheckServiceNode, NO_TOKEN, type Node, type NodeService } from '@lictor/protocol/internal';
import * as dnsPacket from 'dns-packet';
import { createDnsHandler } from '../dns/handler.ts';
import type { DnsTransport } from '../dns/recursor.ts';
import { FakeServerRpc, readReply } from './server-rpc.ts';

export interface DnsQuestionOptions {
  readonly transport?: DnsTransport;
  /** The UDP size in the EDNS record; without it the question has no EDNS. */
  readonly udpSize?: number;
  readonly flags?: number;
}

export interface DnsAnswer {
  readonly code: string;
  readonly isTruncated: boolean;
  /** The second word of the header. */
  readonly flags: number;
  /** The records as `name TYPE data`. */
  readonly answers: readonly string[];
  readonly authorities: readonly string[];
  readonly additionals: readonly string[];
  readonly sizeBytes: number;
}

export interface AskDns {
  (name: string, type: dnsPacket.RecordType | 'ANY', options?: DnsQuestionOptions): Promise<DnsAnswer>;
  /** Sends a message's bytes over UDP. */
  raw(message: Buffer): Promise<Buffer>;
}

export function dnsNode(name: string, address: string, more: Partial<Node> = {}): Node {
  return {
    ID: '',
    Node: name,
    Address: address,
    Datacenter: 'dc1',
    TaggedAddresses: null,
    Meta: {},
    CreateIndex: 1,
    ModifyIndex: 1,
    ...more,
  };
}

export function dnsInstance(node: Node, service: string, more: Partial<NodeService> = {}): CheckServiceNode {
  const defaults = {
    ID: service,
    Service: service,
    Tags: [],
    Address: '',
    TaggedAddresses: null,
    Port: 80,
    Weights: { Passing: 1, Warning: 1 },
  };
  return { Node: node, Service: { ...defaults, ...more }, Checks: [] } as unknown as CheckServiceNode;
}

/** Sends questions to the real handler, with a catalog of these instances and their nodes. */
export function createDnsTester(
  instances: readonly CheckServiceNode[],
  dns: Partial<RuntimeConfig['dns']> = {},
  config: Partial<RuntimeConfig> = {},
): AskDns {
  const server = new FakeServerRpc({
    'Health.ServiceNodes': ({ service, tags = [] }) => {
      const isTagged = ({ Service: { Tags } }: CheckServiceNode): boolean =>
        tags.every((tag) => Tags?.some((each) => each.toLowerCase() === tag));
      return readReply(instances.filter((one) => one.Service.Service === service && isTagged(one)));
    },
    'Catalog.NodeServices': ({ node }) => {
      const found = instances.find((one) => one.Node.Node === node);
      return readReply(found === undefined ? null : { Node: found.Node, Services: {} });
    },
    'Catalog.AddressOwner': () => readReply(null),
    'Catalog.ListDatacenters': () => readReply(['dc1', 'dc2']),
  });
  const base = createTestConfig({ datacenter: 'dc1', ...config });
  const settings = { ...base, dns: { ...base.dns, ...dns }, tokens: { ...base.tokens, dns: NO_TOKEN, default: NO_TOKEN } };
  const deps = { clock: new FakeClock(), random: seededRandom(1), logger: silentLogger, metrics: silentMetrics };
  const handler = createDnsHandler({
    config: () => settings,
    server,
    nodeNames: () => instances.map(({ Node: { Node: name } }) => name),
    ...deps,
  });
  const raw = async (message: Buffer, transport: DnsTransport = 'udp'): Promise<Buffer> => {
    const reply = await handler(message, transport);
    if (reply === undefined) throw new Error('no reply');
    return reply;
  };
  const ask = async (
    name: string,
    type: dnsPacket.RecordType | 'ANY',
    { transport = 'udp', udpSize, flags = dnsPacket.RECURSION_DESIRED }: DnsQuestionOptions = {},
  ): Promise<DnsAnswer> => {
    const additionals = udpSize === undefined ? [] : [ednsOf(udpSize)];
    const questions = [{ name, type: type as dnsPacket.RecordType }];
    const reply = await raw(dnsPacket.encode({ type: 'query', id: 7, flags, questions, additionals }), transport);
    const packet = dnsPacket.decode(reply) as dnsPacket.DecodedPacket & { readonly rcode: string };
    return {
      code: packet.rcode,
      isTruncated: packet.flag_tc,
      flags: reply.readUInt16BE(2),
      answers: (packet.answers ?? []).map(describeRecord),
      authorities: (packet.authorities ?? []).map(describeRecord),
      additionals: (packet.additionals ?? []).filter((record) => record.type !== 'OPT').map(describeRecord),
      sizeBytes: reply.length,
    };
  };
  return Object.assign(ask, { raw });
}

function ednsOf(udpPayloadSize: number): dnsPacket.OptAnswer {
  return { type: 'OPT', name: '.', udpPayloadSize, extendedRcode: 0, ednsVersion: 0, flags: 0, flag_do: false, options: [] };
}

function describeRecord(record: dnsPacket.Answer): string {
  const data = 'data' in record ? record.data : '';
  if (record.type === 'SRV') return `${record.name} SRV ${record.data.port} ${record.data.target}`;
  return `${record.name} ${record.type} ${typeof data === 'object' && !Array.isArray(data) ? 'data' : String(data)}`;
}
