import { randomUuid } from '@lictor/base';
import {
  createDefaultRule,
  evaluateIntention,
  intentionsOfEntry,
  isAuthorised,
  matchIntentions,
  parseIntentionName,
  permissionDeniedById,
  requireAccess,
  sortIntentions,
  type Verdict,
} from '@lictor/mesh/internal';
import { type ConfigEntry, type Intention, isSameName, LictorError, rejected, WILDCARD } from '@lictor/protocol/internal';
import { isName } from '../../fsm/catalog/guards.ts';
import { INTENTION_APPLY } from '../../fsm/commands/intention.ts';
import { editIntentions, findIntentionsEntryById, type IntentionChange, type IntentionEdit } from '../../fsm/config-entries/intentions.ts';
import { currentNameRule } from '../../fsm/config-entries/name-rule.ts';
import { readConfigEntries } from '../../fsm/config-entries/write.ts';
import { visible } from '../../queries/acl.ts';
import { findAllowedUpstreams, findImportedUpstreams } from '../../queries/allowed-upstreams.ts';
import { auditScopeOf, requireAuditFeature } from '../../queries/audit-mode.ts';
import { contextOfPeer } from '../../queries/peer-view.ts';
import { configEntriesTable, configEntryKindPrefix } from '../../state/tables/config-entries.ts';
import { foldName } from '../../state/tables/keys.ts';
import type { StateReader } from '../../state/types.ts';
import type { ReadContext, ReadEndpoint, ReadEndpoints, WriteContext, WriteEndpoints } from '../types.ts';
import { refuseConflicts } from './config-entry.ts';
import { intentionFilter } from './shared/filter.ts';
import { assertLookupId } from './shared/validate.ts';
import { measure } from './shared/wrappers.ts';

/** The timestamp for validation only. Stored intentions get the time of the proposal. */
const VALIDATION_TIME_MS = 0;

function requireIntentionWrite(id: string, missing: string, context: WriteContext): void {
  assertLookupId(id, 'rejected', 'Intention lookup failed: failed config entry lookup: index error: ');
  const entry = findIntentionsEntryById(context.reader(), id);
  if (entry === undefined) throw rejected(missing);
  requireAccess(context.authorizer, 'intention', entry.Name, 'write');
}

/** Validates the change against the current state before proposing it, so that an invalid one does not reach the log. */
function propose(change: IntentionChange, context: WriteContext): Promise<number> {
  return measure(context, 'intention.apply', () => validateAndPropose({ ...change, ...currentNameRule(context.reader()) }, context));
}

async function validateAndPropose(edit: IntentionEdit, context: WriteContext): Promise<number> {
  const reader = context.reader();
  if ('intention' in edit && edit.intention.Audit) requireAuditFeature(reader);
  const outcome = editIntentions(reader, edit, VALIDATION_TIME_MS);
  if (outcome === undefined) return reader.appliedIndex;
  // The stored entry may have the destination's name in another case, which the authorizer of an embedding program may distinguish.
  requireAccess(context.authorizer, 'intention', outcome.destination, 'write');
  if (!isName(outcome.destination)) throw new LictorError('invalid-argument', 'Invalid name: control characters are not allowed');
  refuseConflicts([{ kind: 'service-intentions', name: outcome.destination, next: outcome.next }], context);
  const { index } = await context.propose(INTENTION_APPLY, edit);
  return index;
}

function match(defaultVerdict: Verdict): ReadEndpoint<'Intention.Match'> {
  return (reader, request, context) => {
    const side = request.by === 'source' ? 'Source' : 'Destination';
    const names = request.names.map((name) => parseIntentionName(name, side));
    for (const name of names) if (name !== '') requireAccess(context.authorizer, 'intention', name, 'read');
    return names.map((name) => {
      const matched = matchIntentions(candidates(reader, request.by, name), request.by, name);
      return request.withDefault && request.by === 'destination'
        ? [...matched, createDefaultRule(defaultVerdict, auditScopeOf(reader, name))]
        : matched;
    });
  };
}

/** Intentions that may match: by destination, those of the name and of the wildcard; by source, those that list either of them. */
export function candidates(reader: StateReader, by: 'source' | 'destination', name: string): readonly Intention[] {
  if (by === 'destination') return [...intentionsFor(reader, name), ...(name === WILDCARD ? [] : intentionsFor(reader, WILDCARD))];
  const entries = new Map<string, ConfigEntry>();
  for (const source of new Set([name, WILDCARD])) {
    for (const entry of reader.find(configEntriesTable, 'intention-source', foldName(source))) entries.set(entry.Name, entry);
  }
  return [...entries.values()].flatMap(intentionsOfEntry);
}

function intentionsFor(reader: StateReader, destination: string): readonly Intention[] {
  return readConfigEntries(reader, 'service-intentions', destination).flatMap(intentionsOfEntry);
}

/** Whether an L4 connection would be allowed. Intentions with L7 permissions count as a denial, as in Consul. */
function check(defaultVerdict: Verdict): ReadEndpoint<'Intention.Check'> {
  return (reader, request, context) => {
    const source = parseIntentionName(request.source, 'Source');
    const destination = parseIntentionName(request.destination, 'Destination');
    const sourceType = request.sourceType ?? 'consul';
    if (sourceType !== '' && sourceType !== 'consul') {
      throw rejected(`unsupported SourceType: ${JSON.stringify(sourceType)}`);
    }
    if (destination !== '') requireAccess(context.authorizer, 'service', destination, 'read');
    const intentions = candidates(reader, 'destination', destination);
    const audit = auditScopeOf(reader, destination);
    const decision = evaluateIntention({ source: { name: source }, destination, intentions, defaultVerdict, audit });
    return { allowed: decision.verdict === 'allow', ...(decision.shadowVerdict === 'deny' && { audited: true }) };
  };
}

function upstreams(defaultVerdict: Verdict): ReadEndpoint<'Intention.Upstreams'> {
  return (reader, { service }, context) => {
    const allowed = findAllowedUpstreams(reader, service, candidates(reader, 'source', service), defaultVerdict);
    return visible(context, [...allowed, ...findImportedUpstreams(reader)], ({ Name, Peer }) =>
      contextOfPeer(context, Peer).authorizer.allows('service', Name, 'read'),
    );
  };
}

/** `defaultVerdict` applies to pairs without a matching intention (`default_intention_policy`). */
export function createIntentionReads(defaultVerdict: Verdict) {
  return {
    'Intention.List': (reader, request, context) => {
      const matches = intentionFilter(request.filter);
      const all = [...reader.scan(configEntriesTable, configEntryKindPrefix('service-intentions'))].flatMap(intentionsOfEntry);
      return sortIntentions(readable(all, context).filter(matches));
    },

    'Intention.Get': (reader, request, context) => {
      assertLookupId(request.id, 'invalid-argument', 'failed config entry lookup: index error: ');
      const entry = findIntentionsEntryById(reader, request.id);
      const id = foldName(request.id);
      const found = entry === undefined ? undefined : intentionsOfEntry(entry).find((intention) => foldName(intention.ID) === id);
      return found === undefined ? null : singleObject(found, context);
    },

    'Intention.GetExact': (reader, request, context) => {
      const [prefix = '', peer = ''] = /^peer:([^/]+)\//.exec(request.source) ?? [];
      const source = parseIntentionName(request.source.slice(prefix.length), 'Source');
      const destination = parseIntentionName(request.destination, 'Destination');
      const own = intentionsFor(reader, destination).filter(
        (intention) => isSameName(intention.SourceName, source) && isSameName(intention.SourcePeer ?? '', peer),
      );
      // An earlier version may have stored names that differ only by case. A deny then takes precedence.
      const found = own.find((intention) => intention.Action === 'deny') ?? own[0];
      return found === undefined ? null : singleObject(found, context);
    },
    'Intention.Match': match(defaultVerdict),
    'Intention.Check': check(defaultVerdict),
    'Intention.Upstreams': upstreams(defaultVerdict),
  } satisfies ReadEndpoints;
}

export const intentionWrites = {
  /** The deprecated POST /v1/connect/intentions. Returns the id of the new intention. */
  'Intention.Create': async (request, context) => {
    if (request.ID !== '') throw rejected('ID must be empty when creating a new intention');
    const id = randomUuid(context.random);
    const index = await propose({ operation: 'create', id, intention: request }, context);
    return { index, value: id };
  },

  'Intention.Update': async (request, context) => {
    requireIntentionWrite(request.id, `Cannot modify non-existent intention: '${request.id}'`, context);
    const index = await propose({ operation: 'update', id: request.id, intention: request.intention }, context);
    return { index, value: undefined };
  },

  'Intention.Delete': async (request, context) => {
    requireIntentionWrite(request.id, `Cannot delete non-existent intention: '${request.id}'`, context);
    const index = await propose({ operation: 'delete', id: request.id }, context);
    return { index, value: undefined };
  },

  'Intention.UpsertExact': async (request, context) => {
    const SourceName = parseIntentionName(request.source, 'Source');
    const DestinationName = parseIntentionName(request.destination, 'Destination');
    requireAccess(context.authorizer, 'intention', DestinationName, 'write');
    const index = await propose({ operation: 'upsert', intention: { ...request.intention, SourceName, DestinationName } }, context);
    return { index, value: undefined };
  },

  /** Deletes the intention for a source and a destination. It succeeds when there is none. */
  'Intention.DeleteExact': async (request, context) => {
    const source = parseIntentionName(request.source, 'Source');
    const destination = parseIntentionName(request.destination, 'Destination');
    requireAccess(context.authorizer, 'intention', destination, 'write');
    const index = await propose({ operation: 'delete-exact', source, peer: '', destination }, context);
    return { index, value: undefined };
  },
} satisfies WriteEndpoints;

/** An intention is visible with intentions:read for its source or its destination. */
function mayRead({ SourceName, SourcePeer, DestinationName }: Intention, { authorizer }: ReadContext): boolean {
  // A source in a peer is another service than the local one with that name.
  const sides = SourcePeer ? [DestinationName] : [DestinationName, SourceName];
  return isAuthorised(
    authorizer,
    sides.map((segment) => ({ resource: 'intention', segment, access: 'read' })),
  );
}

export function readable(intentions: readonly Intention[], context: ReadContext): readonly Intention[] {
  return visible(context, intentions, (intention) => mayRead(intention, context));
}

function singleObject(intention: Intention, context: ReadContext): Intention {
  if (!mayRead(intention, context)) throw permissionDeniedById(context.authorizer, 'intention:read', 'the source or the destination');
  return intention;
}
