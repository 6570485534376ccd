import { access, constants, lstat, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { randomUuid } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import { decodeText } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';
import { CommandFailure, defineCommand, withErrorPrefix } from '../../framework/command.ts';
import { goFileError } from '../../framework/data-source.ts';
import { booleanFlag, type FlagValues, mapFlag, stringFlag } from '../../framework/flags.ts';
import { clientFlags, createHttpClient, serverFlags, tenancyFlags } from '../../framework/http-flags.ts';
import type { Io } from '../../framework/io.ts';
import { awsFlags, validateAwsFlags } from './aws-flags.ts';
import { loginInBrowser } from './oidc.ts';

const SINK_ERROR = 'Error writing token to file sink';

const loginFlags = {
  method: stringFlag('Log in with the auth method of this name. Required.', '', 'name'),
  type: stringFlag('The type of the auth method. Only "oidc" must be given: it logs in through a browser.', '', 'type'),
  'bearer-token-file': stringFlag('Read the credential to present from this file.', '', 'path'),
  'token-sink-file': stringFlag("Write the new token's secret to this file, which only you can read. Required.", '', 'path'),
  meta: mapFlag("Add this to the token's description. May be repeated."),
  'oidc-callback-listen-addr': stringFlag(
    "Wait for the provider's answer at this address. Default: localhost:8550.",
    'localhost:8550',
    'address',
  ),
  'oidc-no-browser': booleanFlag("Print the provider's URL without starting a browser."),
  ...awsFlags,
  ...clientFlags,
  ...serverFlags,
  ...tenancyFlags,
} as const;
type LoginFlags = FlagValues<typeof loginFlags>;

export const command = defineCommand({
  usage: `
Usage: {program} login [options]

  Proves an identity to an auth method, and writes the new ACL token to a file.
  Delete the token with "{program} logout" when it is no longer needed.

      $ {program} login -method=pods -bearer-token-file=jwt -token-sink-file=token
      $ {program} login -method=aws -aws-auto-bearer-token -token-sink-file=token
      $ {program} login -method=staff -type=oidc -token-sink-file=token

  Tokens in flags and in the environment are ignored. See
  docs/reference/auth-methods.md.
`,
  flags: loginFlags,
  run: async ({ flags, args, io }) => {
    if (args.length > 0) throw new CommandFailure('Should have no non-flag arguments.');
    validateFlags(flags);
    const sink = resolve(io.cwd, flags['token-sink-file']);
    const bearerToken = flags.type === 'oidc' ? undefined : await loadBearerToken(flags, io);
    await withErrorPrefix(SINK_ERROR, () => prepareSink(sink));
    const client = await withErrorPrefix('Error connecting to Consul agent', async () => connectWithoutToken(flags, io));
    try {
      const request = { AuthMethod: flags.method, Meta: flags.meta };
      const browser = { listenAddress: flags['oidc-callback-listen-addr'], opensBrowser: !flags['oidc-no-browser'] };
      const { SecretID } = await withErrorPrefix('Error logging in', () =>
        bearerToken === undefined
          ? loginInBrowser(client, request, browser, io)
          : client.acl.login({ ...request, BearerToken: bearerToken }),
      );
      await withErrorPrefix(SINK_ERROR, () => writeSink(sink, SecretID));
    } finally {
      await client.close();
    }
  },
});

function validateFlags(flags: LoginFlags): void {
  for (const name of ['method', 'token-sink-file'] as const) {
    if (flags[name] === '') throw new CommandFailure(`Missing required '-${name}' flag`);
  }
  validateAwsFlags(flags);
  const [first, second] = [
    flags['bearer-token-file'] !== '' && '-bearer-token-file',
    flags['aws-auto-bearer-token'] && '-aws-auto-bearer-token',
    flags.type === 'oidc' && '-type=oidc',
  ].filter((source) => source !== false);
  if (first === undefined) throw new CommandFailure("Missing required '-bearer-token-file' flag");
  if (second !== undefined) throw new CommandFailure(`Cannot use '${first}' flag with '${second}'`);
}

async function loadBearerToken(flags: LoginFlags, io: Io): Promise<string> {
  if (flags['aws-auto-bearer-token']) {
    const { createAwsBearerToken } = await import('./aws.ts');
    return withErrorPrefix('Error with aws-iam auth method', () => createAwsBearerToken(flags));
  }
  const file = flags['bearer-token-file'];
  const text = await readFile(resolve(io.cwd, file))
    .then(decodeText)
    .catch((error: unknown) => {
      throw new CommandFailure(goFileError('open', file, error));
    });
  if (text.trim() === '') throw new CommandFailure(`No bearer token found in ${file}`);
  return text.trim();
}

/**
 * Creates a client without any token. The environment often names the sink as the token file, which before a login is missing or holds an
 * expired token.
 */
function connectWithoutToken(flags: LoginFlags, io: Io): LictorClient {
  const env = Object.fromEntries(Object.entries(io.env).filter(([name]) => !/_HTTP_TOKEN(?:_FILE)?$/.test(name)));
  return createHttpClient({ ...flags, token: '', 'token-file': '' }, { ...io, env });
}

/**
 * Creates the sink's directory and checks that it is writable. This precedes the login, so that no token is created which cannot be saved.
 */
async function prepareSink(path: string): Promise<void> {
  const existing = await lstat(path).catch(() => undefined);
  if (existing !== undefined && !existing.isFile() && !existing.isSymbolicLink()) throw new Error(`${path} is not a regular file`);
  await mkdir(dirname(path), { recursive: true, mode: 0o755 });
  await access(dirname(path), constants.W_OK);
}

/** Replaces the file in one step, so that its readers never see a part of a token. It follows no link. */
async function writeSink(path: string, secret: string): Promise<void> {
  const temporary = `${path}.${randomUuid(systemRandom)}.tmp`;
  try {
    await writeFile(temporary, secret, { flag: 'wx', mode: 0o600, flush: true });
    await rename(temporary, path);
  } finally {
    await rm(temporary, { force: true });
  }
}
