import { systemClock, systemRandom } from '@lictor/base/system';
import { buildHostCertificate, createSerial, generatePrivateKey } from '@lictor/pki/internal';
import { CommandFailure, defineCommand } from '../../../framework/command.ts';
import { EXIT } from '../../../framework/exit-codes.ts';
import { booleanFlag, integerFlag, listFlag, stringFlag } from '../../../framework/flag-types.ts';
import { type Io, print } from '../../../framework/io.ts';
import { CERTIFICATE_MODE, exists, KEY_MODE, saveNew } from '../files.ts';
import { validityOf } from '../validity.ts';
import { checkPermitted, parseSigner, readSignerFiles, withPkiErrors } from './signer.ts';
import { subjectOf } from './subject.ts';

const YEAR_DAYS = 365;
const DOMAIN = '#DOMAIN#';
const MAX_NUMBER = 10_000;
/** The limit `ub-common-name` of RFC 5280. */
const MAX_COMMON_NAME = 64;
const SERVER_WARNING = `==> WARNING: Server Certificates grants authority to become a
    server and access all state in the cluster including root keys
    and all ACL tokens. Do not distribute them to production hosts
    that are not server nodes. Store them as securely as CA keys.`;

export const command = defineCommand({
  synopsis: 'Create a certificate and its key',
  usage: `
Usage: {program} tls cert create [options]

  Creates a key and a certificate, and saves both in the current directory under
  the next free number. The CA that signs them is in the current directory, or
  in the files given by -ca and -key.

      $ {program} tls cert create -server -dc dc1
      $ {program} tls cert create -client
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
    return EXIT.ok;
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
