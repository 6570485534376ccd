import type { IntentionJwtRequirement } from '@lictor/protocol/internal';
import type { ProtoMessage } from '../../proto/index.ts';
import { allOf, anyOf, type Condition } from './condition.ts';

export const JWT_FILTER = 'envoy.filters.http.jwt_authn';

/** Where in its metadata the JWT filter leaves the payload that a provider has verified. */
export function payloadKeyOf(provider: string): string {
  return `jwt_payload_${provider}`;
}

/** The condition that one of the providers has verified a token that has all claims required for that provider. */
export function hasToken({ Providers }: IntentionJwtRequirement): Condition {
  return anyOf(
    ...Providers.map(({ Name, VerifyClaims }) => {
      const claims = VerifyClaims.map(({ Path, Value }) => {
        const equal = { string_match: { exact: Value } };
        return anyOf(payloadHas(Name, Path, equal), payloadHas(Name, Path, { list_match: { one_of: equal } }));
      });
      return claims.length > 0 ? allOf(...claims) : payloadHas(Name, [], { present_match: true });
    }),
  );
}

function payloadHas(provider: string, path: readonly string[], value: ProtoMessage<'envoy.type.matcher.v3.ValueMatcher'>): Condition {
  return {
    sourced_metadata: { metadata_matcher: { filter: JWT_FILTER, path: [payloadKeyOf(provider), ...path].map((key) => ({ key })), value } },
  };
}
