import { lstatSync } from 'node:fs';
import { open, rm } from 'node:fs/promises';
import { isIP } from 'node:net';
import { resolve } from 'node:path';
import { errorCodeOf } from '@lictor/base';
import { systemClock, systemRandom } from '@lictor/base/system';
import { buildAgentCa, buildHostCertificate, createSerial, type ExtKeyUsage, generatePrivateKey } from '@lictor/pki/internal';
import { CommandFailure, defineCommand, describeError } from '../../framework/command.ts';
import { booleanFlag, integerFlag, listFlag, stringFlag } from '../../framework/flags.ts';
import { type Io, print } from '../../framework/io.ts';
import { checkPermitted, parseSigner, readSignerFiles, withPkiErrors } from './signer.ts';

const FIVE_YEARS_DAYS = 1825;

const YEAR_DAYS = 365;
const DOMAIN = '#DOMAIN#';
const MAX_NUMBER = 10_000;
/** The limit `ub-common-name` of RFC 5280. */
const MAX_COMMON_NAME = 64;
const SERVER_WARNING = `==> WARNING: Server Certificates grants authority to become a
    server and access all state in the cluster including root keys
    and all ACL tokens. Do not distribute them to production hosts
    that are not server nodes. Store them as securely as CA keys.`;

const CERTIFICATE_MODE = 0o666;
const KEY_MODE = 0o600;

const DAY_MS = 24 * 3_600_000;
/** About a thousand years: times in certificates end with the year 9999. */
const MAX_DAYS = 365_000;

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

export const caCreateCommand = defineCommand({
  usage: `
Usage: {program} tls ca create [options]

  Creates a CA for the certificates of agents and saves its certificate and key
  in the current directory. Existing files are not overwritten.

      $ {program} tls ca create
      $ {program} tls ca create -name-constraint -domain example.com

  The files are <domain>-agent-ca.pem and <domain>-agent-ca-key.pem (mode 0600).
  Links are not followed.
`,
  flags: {
    'additional-name-constraint': listFlag(
      'Use with -name-constraint: also allow host names below this domain. May be given more than once.',
    ),
    'cluster-id': stringFlag('Put the ID of this cluster into the certificate, so that the CA can also sign for its mesh.'),
    'common-name': stringFlag('Set the common name of the CA. Default: Consul Agent CA and the serial number.'),
    days: integerFlag('Make the CA valid for this many days. Default: 1825.', FIVE_YEARS_DAYS),
    domain: stringFlag('Set the DNS domain of the agents, with which the file names begin. Default: consul.', 'consul'),
    'name-constraint': booleanFlag('Let the CA sign only for localhost and for hosts below -domain and -additional-name-constraint.'),
  },
  takesNoArguments: true,
  run: async ({ flags, io }) => {
    const { domain } = flags;
    const certificateFile = `${domain}-agent-ca.pem`;
    const keyFile = `${domain}-agent-ca-key.pem`;
    for (const file of [certificateFile, keyFile]) if (exists(io, file)) throw new CommandFailure(`${file} already exists.`);
    const serial = createSerial((length) => systemRandom.bytes(length));
    const commonName = flags['common-name'] || `Consul Agent CA ${serial}`;
    if (commonName.length > MAX_COMMON_NAME) throw new CommandFailure(`-common-name is over ${MAX_COMMON_NAME} characters`);
    const clusterId = flags['cluster-id'];
    const key = await generatePrivateKey();
    const options = {
      key,
      serial,
      commonName,
      ...validityOf(flags.days, systemClock.now()),
      permittedDomains: flags['name-constraint'] ? [...flags['additional-name-constraint'], domain, 'localhost'] : [],
      ...(clusterId !== '' && { trustDomain: `${clusterId}.${domain}`.toLowerCase() }),
    };
    const certificate = withPkiErrors(() => buildAgentCa(options));
    await saveNew(io, certificateFile, certificate, CERTIFICATE_MODE);
    await saveNew(io, keyFile, key.pem.reveal(), KEY_MODE);
  },
});

export const certCreateCommand = defineCommand({
  usage: `
Usage: {program} tls cert create [options]

  Creates a key and a certificate, and saves both in the current directory under
  the next free number. The CA that signs them is in the current directory, or
  in the files given by -ca and -key.

      $ {program} tls cert create -server -dc dc1
      $ {program} tls cert create -client

  The files have names such as dc1-server-consul-0.pem and
  dc1-server-consul-0-key.pem (mode 0600). The certificate of a server contains
  the name server.<dc>.<domain>, which verify_server_hostname requires.
`,
  flags: {
    'additional-dnsname': listFlag('Add this DNS name to the certificate, besides localhost. May be given more than once.'),
    'additional-ipaddress': listFlag('Add this IP address to the certificate, besides 127.0.0.1. May be given more than once.'),
    ca: stringFlag("Read the CA's certificate from this file. Default: DOMAIN-agent-ca.pem.", `${DOMAIN}-agent-ca.pem`),
    cli: booleanFlag('Create a certificate for the command line.'),
    client: booleanFlag('Create a certificate for a client.'),
    days: integerFlag('Make the certificate valid for this many days. Default: 365.', YEAR_DAYS),
    dc: stringFlag('Set the datacenter of the agent. Default: dc1.', 'dc1'),
    domain: stringFlag('Set the DNS domain of the agents. Default: consul.', 'consul'),
    key: stringFlag("Read the CA's key from this file. Default: DOMAIN-agent-ca-key.pem.", `${DOMAIN}-agent-ca-key.pem`),
    node: stringFlag('Use with -server: also add the name NODE.server.DC.DOMAIN to the certificate.'),
    server: booleanFlag('Create a certificate for a server.'),
  },
  takesNoArguments: true,
  run: async ({ flags, io }) => {
    if (flags.ca === '') throw new CommandFailure('Please provide the ca');
    if (flags.key === '') throw new CommandFailure('Please provide the key');
    const subject = subjectOf({ ...flags, dnsNames: flags['additional-dnsname'], ips: flags['additional-ipaddress'] });
    if (subject.commonName.length > MAX_COMMON_NAME) {
      throw new CommandFailure(`${subject.commonName} is over the ${MAX_COMMON_NAME} characters that a certificate's common name may have`);
    }
    const files = freeFiles(io, subject.prefix);
    const [caFile, keyFile] = [flags.ca.replace(DOMAIN, flags.domain), flags.key.replace(DOMAIN, flags.domain)];
    const signerFiles = await readSignerFiles(io, caFile, keyFile);
    if (flags.server) print(io, SERVER_WARNING);
    print(io, `==> Using ${caFile} and ${keyFile}`);
    const nowMs = systemClock.now();
    const validity = validityOf(flags.days, nowMs);
    const signer = withPkiErrors(() => parseSigner(signerFiles, nowMs));
    checkPermitted(signer, subject.dnsNames);
    const key = await generatePrivateKey();
    const serial = createSerial((length) => systemRandom.bytes(length));
    const certificate = withPkiErrors(() => buildHostCertificate({ ...subject, ...validity, signer, key, serial }));
    await saveNew(io, files.certificate, certificate, CERTIFICATE_MODE);
    await saveNew(io, files.key, key.pem.reveal(), KEY_MODE);
  },
});

/** The files with the first number for which neither exists. */
function freeFiles(io: Io, prefix: string): { readonly certificate: string; readonly key: string } {
  for (let number = 0; number < MAX_NUMBER; number++) {
    const files = { certificate: `${prefix}-${number}.pem`, key: `${prefix}-${number}-key.pem` };
    if (!exists(io, files.certificate) && !exists(io, files.key)) return files;
  }
  throw new CommandFailure("Could not find a filename that doesn't already exist");
}

/** True when anything has this name, including a broken link. */
function exists(io: Io, file: string): boolean {
  return lstatSync(resolve(io.cwd, file), { throwIfNoEntry: false }) !== undefined;
}

/** Writes a file that must not exist yet, and prints its name. It does not follow links. @throws CommandFailure */
async function saveNew(io: Io, file: string, text: string, mode: number): Promise<void> {
  const path = resolve(io.cwd, file);
  try {
    // Exclusive creation follows no link (open(2), O_EXCL), so that a key cannot be written elsewhere.
    const handle = await open(path, 'wx', mode);
    try {
      await handle.writeFile(text);
      await handle.sync();
    } catch (error) {
      await rm(path, { force: true });
      throw error;
    } finally {
      await handle.close();
    }
  } catch (error) {
    if (errorCodeOf(error) === 'EEXIST') throw new CommandFailure(`${file} already exists.`);
    throw new CommandFailure(describeError(error), undefined, { cause: error });
  }
  print(io, `==> Saved ${file}`);
}

/** The validity from now on for a number of days. @throws CommandFailure */
function validityOf(days: number, nowMs: number): { readonly notBeforeMs: number; readonly notAfterMs: number } {
  if (days < 1 || days > MAX_DAYS) throw new CommandFailure(`-days must be between 1 and ${MAX_DAYS}`);
  return { notBeforeMs: nowMs, notAfterMs: nowMs + days * DAY_MS };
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
