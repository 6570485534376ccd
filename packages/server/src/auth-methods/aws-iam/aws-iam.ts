import { type Backoff, backoffMs, sleep } from '@lictor/base';
import { fields } from '@lictor/mesh/internal';
import { LictorError, schema } from '@lictor/protocol/internal';
import { decodeSettings, parseEndpoint } from '../settings.ts';
import { type MethodConfig, type OutboundRequest, refuse, type VerifiedIdentity, type Verifier, type VerifierDeps } from '../verifier.ts';
import { type IamCaller, type IamEntity, parseIamCaller, parseIamEntity } from './answers.ts';
import { parseEntityRequest, parseIdentityRequest, type RelayRules, toRelayedRequest } from './bearer-token.ts';

const MAX_RETRIES = 5;
const BACKOFF: Backoff = { firstMs: 500, maxMs: 8000 };
const TEXT = { kind: 'string' } as const;
const SELECTORS = fields({
  entity_name: TEXT,
  entity_id: TEXT,
  account_id: TEXT,
  entity_path: TEXT,
  entity_tags: { kind: 'map', value: TEXT },
});

const { boolean, integer, list, object, string } = schema;
const awsSettings = object({
  BoundIAMPrincipalARNs: list(string()),
  EnableIAMEntityDetails: boolean(),
  IAMEntityTags: list(string()),
  ServerIDHeaderValue: string(),
  MaxRetries: integer(),
  IAMEndpoint: string(),
  STSEndpoint: string(),
  AllowedSTSHeaderValues: list(string()),
});

/** Relays requests that the caller has signed to AWS, which answers who signed them. The server needs no credentials of its own. */
export function createAwsIamVerifier(config: MethodConfig, deps: VerifierDeps): Verifier {
  const settings = decodeSettings(awsSettings, config);
  const { BoundIAMPrincipalARNs: boundArns, EnableIAMEntityDetails: hasDetails, IAMEntityTags: tagNames } = settings;
  validateBoundArns(boundArns, hasDetails);
  if (tagNames.length > 0 && !hasDetails) refuse('Must set EnableIAMEntityDetails=true to use IAMEntityTags');
  const endpoint = (name: 'STSEndpoint' | 'IAMEndpoint'): URL | undefined =>
    settings[name] === '' ? undefined : parseEndpoint(name, settings[name], deps.outbound);
  const rules: RelayRules = {
    endpoints: { sts: endpoint('STSEndpoint'), iam: endpoint('IAMEndpoint') },
    serverId: settings.ServerIDHeaderValue,
    allowedHeaders: settings.AllowedSTSHeaderValues.map((name) => name.toLowerCase()),
  };
  const retries = Math.min(settings.MaxRetries, MAX_RETRIES);

  return {
    selectors: SELECTORS,
    variableNames: ['entity_name', 'entity_id', 'account_id', ...(hasDetails ? ['entity_path'] : []), ...tagNames.map(tagVariable)],
    verify: async (token, signal) => {
      const signed = parseIdentityRequest(token);
      const identityRequest = toRelayedRequest(signed, rules);
      const entityRequest = hasDetails ? toRelayedRequest(parseEntityRequest(signed), rules) : undefined;
      const caller = parseIamCaller(await askAws(identityRequest, retries, deps, signal));
      const entity = entityRequest && parseIamEntity(await askAws(entityRequest, retries, deps, signal));
      // The IDs must match, because a caller may have permission to read roles other than its own.
      if (entity !== undefined && entity.id !== caller.id) refuse('unique id mismatch in login token');
      const { arn } = entity ?? caller;
      const isBound = boundArns.some((bound) => (bound.endsWith('*') ? arn.startsWith(bound.slice(0, -1)) : arn === bound));
      return isBound ? identityOf(caller, entity, tagNames) : refuse(`IAM principal ${arn} is not trusted`);
    },
  };
}

function validateBoundArns(arns: readonly string[], hasDetails: boolean): void {
  if (arns.length === 0) refuse('BoundIAMPrincipalARNs is required and must have at least 1 entry');
  for (const arn of arns) {
    if (arn.includes('*') && !hasDetails) refuse('Must set EnableIAMEntityDetails=true to use wildcards in BoundIAMPrincipalARNs');
    if (arn.slice(0, -1).includes('*')) refuse('Only one wildcard is allowed at the end of the bound IAM principal ARN');
    if (!/^arn:[^:]+:(?:iam|sts):[^:]*:[^:]*:./.test(arn)) refuse(`Invalid principal ARN: ${JSON.stringify(arn)}`);
  }
}

async function askAws(
  request: OutboundRequest,
  retries: number,
  { outbound, clock, random }: VerifierDeps,
  signal?: AbortSignal,
): Promise<string> {
  outbound.requireAllowed(request.url);
  for (let attempt = 0; ; attempt++) {
    const outcome = await outbound.send(request).catch((thrown: unknown) => LictorError.from(thrown));
    if (outcome instanceof LictorError) {
      if (attempt >= retries || outcome.code === 'rate-limited') throw outcome;
    } else {
      const { status, body } = outcome;
      if (status === 200) return body;
      // Only the code is shown, because the message of AWS can quote the request with its session token.
      const code = /<Code>(\w{1,64})<\/Code>/.exec(body)?.[1] ?? 'unknown error';
      const isTemporary = status >= 500 || status === 429 || code === 'Throttling';
      if (attempt >= retries || !isTemporary) refuse(`received error code ${status} from ${request.url.host}: ${code}`);
    }
    await sleep(clock, backoffMs(BACKOFF, attempt + 1, random), signal);
  }
}

function identityOf(caller: IamCaller, entity: IamEntity | undefined, tagNames: readonly string[]): VerifiedIdentity {
  const values = {
    entity_name: caller.name,
    entity_id: caller.id,
    account_id: caller.accountId,
    ...(entity && { entity_path: entity.path }),
  };
  const tags = tagNames.map((name) => [name, entity?.tags.get(name) ?? ''] as const);
  return {
    fields: { ...values, entity_tags: Object.fromEntries(tags) },
    variables: new Map([...Object.entries(values), ...tags.map(([name, value]) => [tagVariable(name), value] as const)]),
  };
}

function tagVariable(name: string): string {
  return `entity_tags.${name}`;
}
