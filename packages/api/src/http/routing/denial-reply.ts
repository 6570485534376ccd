import { type Denial, formatRule, hasNames, isAclOutage, isTokenNotFound, parseDenial, ruleFor } from '@lictor/mesh/internal';
import type { LictorError } from '@lictor/protocol/internal';
import { type HeaderList, type Reply, textReply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';

const SOURCE_TEXTS = {
  flag: 'from the flag -token',
  'flag-file': 'from the file of the flag -token-file',
  environment: 'from an environment variable',
  'environment-file': 'from the file that an environment variable names',
  header: 'from a header of the request',
  query: 'from the query parameter "token"',
  'agent-default': "the agent's default token, because the request had none",
  anonymous: 'the anonymous token, because the request had none and the agent has no default token',
} as const;

/** The sources of a token that only the client knows. It names them in the header X-Lictor-Token-Source. */
const CLIENT_SOURCES = ['flag', 'flag-file', 'environment', 'environment-file'] as const;

/** False for the 403s that no token would avoid, such as that of a blocked endpoint. */
export function isAclDenial(error: LictorError): boolean {
  return isTokenNotFound(error) || (error.code === 'permission-denied' && error.message.startsWith('Permission denied'));
}

/** The first line is Consul's, because clients match it. For a missing permission, further lines say how to get it. */
export function denialReply(error: LictorError, request: ApiRequest, headers: HeaderList): Reply {
  const { message } = error;
  const code = isAclOutage(error) ? 'acl-outage' : 'acl-denied';
  const source = tokenSource(request);
  const denial = parseDenial(message);
  const lines =
    denial === undefined || isGoClient(request)
      ? []
      : [
          `Token: ${denial.accessorId} (${SOURCE_TEXTS[source]})`,
          `Missing rule: ${formatRule(ruleFor(denial))}`,
          `Details: ${explainCommand(denial)}`,
        ];
  return textReply(403, [message, ...lines].join('\n'), [...headers, 'X-Lictor-Token-Source', source, 'X-Lictor-Error-Code', code]);
}

/** Consul's Go client puts the whole body into its error, and programs compare that text, as the client's own tests do. */
function isGoClient(request: ApiRequest): boolean {
  return request.header('user-agent').startsWith('Go-http-client/');
}

function tokenSource(request: ApiRequest): keyof typeof SOURCE_TEXTS {
  if (!request.sentToken) return request.token.isEmpty ? 'anonymous' : 'agent-default';
  if (request.query.get('token') !== '') return 'query';
  const named = request.header('x-lictor-token-source');
  return CLIENT_SOURCES.find((source) => source === named) ?? 'header';
}

function explainCommand({ accessorId, resource, segment }: Denial): string {
  const words = [accessorId, resource, ...(hasNames(resource) ? [segment] : [])];
  return `lictor acl explain ${words.map(shellWord).join(' ')}`;
}

/** Quotes a word for a shell. Operators paste the suggested command, and the names in it may come from an attacker. */
function shellWord(text: string): string {
  if (/^[\w./:-]+$/.test(text)) return text;
  return `'${text.replace(/\p{Cc}/gu, '?').replaceAll("'", String.raw`'\''`)}'`;
}
