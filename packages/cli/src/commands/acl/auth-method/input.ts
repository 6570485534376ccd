import { formatDuration, parseInput } from '@lictor/protocol/internal';
import type { AuthMethodInput } from '@lictor/sdk';
import { CommandFailure, type Invocation } from '../../../framework/command.ts';
import { loadTextArgument } from '../../../framework/data-source.ts';
import { durationFlag, stringFlag } from '../../../framework/flag-types.ts';
import { requireFlags } from '../shared/command.ts';

export const authMethodFlags = {
  'display-name': stringFlag('Set the name that user interfaces show.'),
  description: stringFlag('Set the description of the auth method.'),
  'max-token-ttl': durationFlag('Let the tokens of logins expire after this time.'),
  'token-locality': stringFlag('Set where the tokens of logins are valid: local or global. A new method has local.'),
  config: stringFlag('Set the configuration of the type, in JSON or HCL: as text, as @FILE, or - for standard input.'),
  'kubernetes-host': stringFlag('Set the URL of the Kubernetes API server, instead of -config.'),
  'kubernetes-ca-cert': stringFlag('Set the CA of the Kubernetes API server, in PEM: as text or as @FILE.'),
  'kubernetes-service-account-jwt': stringFlag(
    'Set the token with which the servers ask Kubernetes to review logins: as text or as @FILE.',
  ),
};

const KUBERNETES_KEYS = [
  ['kubernetes-host', 'Host'],
  ['kubernetes-ca-cert', 'CACert'],
  ['kubernetes-service-account-jwt', 'ServiceAccountJWT'],
] as const;

type Call = Invocation<typeof authMethodFlags>;
type Base = Pick<AuthMethodInput, 'Name' | 'Type'> & Partial<AuthMethodInput>;

/** Returns `base` with the fields that the given flags set. */
export async function loadAuthMethod(call: Call, base: Base): Promise<AuthMethodInput> {
  const { flags, given } = call;
  return {
    ...base,
    ...(given.has('display-name') && { DisplayName: flags['display-name'] }),
    ...(given.has('description') && { Description: flags.description }),
    ...(given.has('max-token-ttl') && { MaxTokenTTL: formatDuration(flags['max-token-ttl']) }),
    ...(given.has('token-locality') && { TokenLocality: flags['token-locality'] }),
    Config: await loadConfig(call, base),
  };
}

async function loadConfig({ flags, io }: Call, { Type, Config }: Base): Promise<AuthMethodInput['Config']> {
  const used = KUBERNETES_KEYS.filter(([flag]) => flags[flag] !== '');
  if (flags.config !== '') {
    if (used.length > 0) throw new CommandFailure("Cannot use command line arguments with '-config' flag");
    const { text, name } = await loadTextArgument(flags.config, io);
    return parseInput(text, name, 'hcl').plain;
  }
  if (Type !== 'kubernetes' && used.length > 0)
    throw new CommandFailure('The -kubernetes flags need an auth method of the type kubernetes');
  if (Type === 'kubernetes' && Config === undefined) requireFlags(flags, ...KUBERNETES_KEYS.map(([flag]) => flag));
  const config = { ...Config };
  for (const [flag, key] of used) {
    const { text } = await loadTextArgument(flags[flag], io);
    if (text.trim() === '') throw new CommandFailure(`Invalid '-${flag}' value: it is empty`);
    config[key] = key === 'CACert' ? text : text.trim();
  }
  return config;
}
