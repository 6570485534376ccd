import {
  type Authorizer,
  Authorizers,
  explainAccess,
  leastPolicy,
  requireAccess,
  type ResolvedAuthorizer,
  tokenNotFound,
} from '@lictor/mesh/internal';
import { type AclLearning, type AclObservation, assert, LictorError, rejected, type ResolvedToken } from '@lictor/protocol/internal';
import type { ServerAclConfig } from '../../../acl/config.ts';
import { learningModeOf, resolveStoredToken } from '../../../acl/token-rules.ts';
import { ACL_LEARNING_SET, ACL_OBSERVE, extendedRecord, type ObserveBody } from '../../../fsm/commands/acl-learning.ts';
import { isUuid } from '../../../fsm/prepared-query/guards.ts';
import { aclObservationsTable, aclTokensTable, type ObservationRecord } from '../../../state/tables/acl.ts';
import { rowKey } from '../../../state/tables/keys.ts';
import type { StateReader } from '../../../state/types.ts';
import type { ReadEndpoint, ReadEndpoints, WriteEndpoints } from '../../types.ts';

/**
 * Resolves the caller's token for an agent or a secondary datacenter. For another datacenter a local token does not exist (CVE-2020-13170).
 */
export const resolveToken: ReadEndpoint<'ACL.ResolveToken'> = (reader, { datacenter }, context) => {
  if (!isResolved(context.authorizer)) return null;
  const { token } = context.authorizer;
  if (datacenter === context.datacenter) return token;
  const row = reader.get(aclTokensTable, rowKey(token.accessorId));
  if (row?.Local === true) throw tokenNotFound();
  return row === undefined ? { ...token, sources: [] } : resolveStoredToken(reader, row, datacenter);
};

/** Creates the reads that explain a token's permissions, and that list the accesses which were recorded for it. */
export function createAclAccessReads(config: ServerAclConfig) {
  const authorizers = new Authorizers(config);
  return {
    'ACL.Explain': (reader, { id, resource, segment }, { authorizer, datacenter }) => {
      if (id === '' || rowKey(id) === rowKey(authorizer.accessorId))
        return explainAccess(tokenOf(authorizer), config.defaultPolicy, resource, segment);
      requireAccess(authorizer, 'acl', '', 'read');
      if (!hasTokens(config, datacenter)) {
        throw rejected(`This datacenter does not replicate tokens: ask ${config.primaryDatacenter}, or ask with the token itself`);
      }
      const row = reader.get(aclTokensTable, rowKey(id));
      if (row === undefined) throw unknownAccessor();
      return explainAccess(resolveStoredToken(reader, row, datacenter), config.defaultPolicy, resource, segment);
    },
    'ACL.LearnList': (reader, { id }, { datacenter }) => {
      const records = id === '' ? [...reader.scan(aclObservationsTable)] : [reader.get(aclObservationsTable, rowKey(id)) ?? []].flat();
      return records.map((record) => describeRecord(reader, record, datacenter, authorizers));
    },
  } satisfies ReadEndpoints;
}

export function createAclAccessWrites(config: ServerAclConfig) {
  return {
    'ACL.LearnSet': async ({ id, operation }, context) => {
      const exists = hasTokens(config, context.datacenter) ? context.reader().peek(aclTokensTable, rowKey(id)) !== undefined : isUuid(id);
      if (!exists && context.reader().peek(aclObservationsTable, rowKey(id)) === undefined) throw unknownAccessor();
      const { index } = await context.propose(ACL_LEARNING_SET, { id, operation });
      return { index, value: undefined };
    },
    'ACL.Observe': async ({ observations }, context) => {
      const { accessorId, isLearning } = tokenOf(context.authorizer);
      const reader = context.reader();
      const body: ObserveBody = {
        id: accessorId,
        observations: observations.filter(({ Allowed }) => isLearning || (config.isLogOnly && !Allowed)),
      };
      if (extendedRecord(reader, body) === undefined) return { index: reader.appliedIndex, value: undefined };
      const { index } = await context.propose(ACL_OBSERVE, body);
      return { index, value: undefined };
    },
  } satisfies WriteEndpoints;
}

/**
 * Describes a token's record. The observations are evaluated again with the token's current permissions, so that permissions granted since
 * are no longer listed as missing. Without the token's row they keep their recorded outcome.
 */
function describeRecord(reader: StateReader, record: ObservationRecord, datacenter: string, authorizers: Authorizers): AclLearning {
  const row = reader.get(aclTokensTable, rowKey(record.AccessorID));
  const now = row === undefined ? undefined : authorizers.create(resolveStoredToken(reader, row, datacenter));
  const observations = record.Observations.map((each) => {
    const isAllowed = now?.[each.Prefix ? 'allowsPrefix' : 'allows'](each.Resource, each.Segment, each.Access);
    return { ...each, Allowed: isAllowed ?? each.Allowed };
  });
  return {
    AccessorID: record.AccessorID,
    Description: row?.Description ?? '',
    Learning: learningModeOf(reader, record.AccessorID).isLearning,
    Truncated: record.IsTruncated,
    Observations: observations,
    Rules: policyFor(observations),
    MissingRules: policyFor(observations.filter(({ Allowed }) => !Allowed)),
  };
}

function policyFor(observations: readonly AclObservation[]): string {
  return leastPolicy(
    observations.map(({ Resource, Access, Segment, Prefix }) => ({
      resource: Resource,
      access: Access,
      segment: Segment,
      isPrefix: Prefix,
    })),
  );
}

function hasTokens(config: ServerAclConfig, datacenter: string): boolean {
  return config.replicatesTokens || config.primaryDatacenter === datacenter;
}

/** The error does not repeat the id, because users sometimes pass a secret in place of an accessor. */
function unknownAccessor(): LictorError {
  return new LictorError('not-found', 'No token has this AccessorID');
}

function isResolved(authorizer: Authorizer): authorizer is ResolvedAuthorizer {
  return 'token' in authorizer;
}

function tokenOf(authorizer: Authorizer): ResolvedToken {
  assert(isResolved(authorizer), 'the ACL system has resolved the token');
  return authorizer.token;
}
