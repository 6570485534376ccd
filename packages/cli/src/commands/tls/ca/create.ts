import { systemClock, systemRandom } from '@lictor/base/system';
import { buildAgentCa, createSerial, generatePrivateKey, PkiError } from '@lictor/pki/internal';
import { CommandFailure, defineCommand } from '../../../framework/command.ts';
import { EXIT } from '../../../framework/exit-codes.ts';
import { booleanFlag, integerFlag, listFlag, stringFlag } from '../../../framework/flag-types.ts';
import { CERTIFICATE_MODE, exists, KEY_MODE, saveNew } from '../files.ts';
import { validityOf } from '../validity.ts';

const FIVE_YEARS_DAYS = 1825;
/** The limit `ub-common-name` of RFC 5280. */
const MAX_COMMON_NAME = 64;

export const command = defineCommand({
  synopsis: 'Create a CA with its key',
  usage: `
Usage: {program} tls ca create [options]

  Creates a CA for the certificates of agents and saves its certificate and key
  in the current directory. Existing files are not overwritten.

      $ {program} tls ca create
      $ {program} tls ca create -name-constraint -domain example.com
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
    const certificate = build({
      key,
      serial,
      commonName,
      ...validityOf(flags.days, systemClock.now()),
      permittedDomains: flags['name-constraint'] ? [...flags['additional-name-constraint'], domain, 'localhost'] : [],
      ...(clusterId !== '' && { trustDomain: `${clusterId}.${domain}`.toLowerCase() }),
    });
    await saveNew(io, certificateFile, certificate, CERTIFICATE_MODE);
    await saveNew(io, keyFile, key.pem.reveal(), KEY_MODE);
    return EXIT.ok;
  },
});

function build(options: Parameters<typeof buildAgentCa>[0]): string {
  try {
    return buildAgentCa(options);
  } catch (error) {
    if (error instanceof PkiError) throw new CommandFailure(error.message, undefined, { cause: error });
    throw error;
  }
}
