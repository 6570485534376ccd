import { isIP } from 'node:net';
import type { ExtKeyUsage } from '@lictor/pki/internal';
import { CommandFailure } from '../../../framework/command.ts';

/** The flags that name the subject of a certificate. */
export interface SubjectFlags {
  readonly server: boolean;
  readonly client: boolean;
  readonly cli: boolean;
  readonly dc: string;
  readonly domain: string;
  /** The node of a server's certificate; empty for every node. */
  readonly node: string;
  readonly dnsNames: readonly string[];
  readonly ips: readonly string[];
}

export interface Subject {
  readonly commonName: string;
  readonly dnsNames: readonly string[];
  readonly ips: readonly string[];
  readonly extKeyUsage: readonly ExtKeyUsage[];
  /** The prefix of the files' names. */
  readonly prefix: string;
}

/** Validates the flags, and returns the names and key usages of the certificate. @throws CommandFailure with Consul's text */
export function subjectOf(flags: SubjectFlags): Subject {
  const { server, client, cli, dc, domain, node } = flags;
  if ([server, client, cli].filter(Boolean).length !== 1) throw new CommandFailure('Please provide either -server, -client, or -cli');
  if (node !== '' && !server) throw new CommandFailure('-node requires -server');
  const role = server ? 'server' : client ? 'client' : 'cli';
  const commonName = `${role}.${dc}.${domain}`;
  const prefix = `${dc}-${role}-${domain}`;
  // No program connects to a command line, so its certificate needs no further names. It may be used for any purpose, as in Consul.
  if (cli) return { commonName, prefix, dnsNames: [commonName, 'localhost'], ips: [], extKeyUsage: [] };
  const given = flags.dnsNames.map((name) => name.trim()).filter((name) => name !== '');
  return {
    commonName,
    prefix,
    dnsNames: [...given, ...(node === '' ? [] : [`${node}.${commonName}`]), commonName, 'localhost'],
    ips: [
      ...flags.ips
        .map((ip) => ip.trim())
        .filter((ip) => ip !== '')
        .map(checkedIp),
      '127.0.0.1',
    ],
    extKeyUsage: server ? ['serverAuth', 'clientAuth'] : ['clientAuth', 'serverAuth'],
  };
}

function checkedIp(ip: string): string {
  if (isIP(ip) === 0 || ip.includes('%')) throw new CommandFailure(`invalid IP address: ${ip}`);
  return ip;
}
