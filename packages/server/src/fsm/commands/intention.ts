import { isObject } from '@lictor/base';
import { intentionRequest, schema } from '@lictor/protocol/internal';
import type { StateTxn } from '../../state/types.ts';
import { editIntentions, type IntentionEdit } from '../config-entries/intentions.ts';
import { nameKeyOf } from '../config-entries/name-rule.ts';
import { putConfigEntry, removeConfigEntry } from '../config-entries/write.ts';
import { type CommandFailure, type CommandHandlers, nonThrowingHandler } from '../command.ts';

export const INTENTION_APPLY = 'intention.apply';

export const intentionCommands = {
  [INTENTION_APPLY]: nonThrowingHandler(INTENTION_APPLY, isIntentionEdit, applyIntention),
} satisfies CommandHandlers;

function applyIntention(txn: StateTxn, edit: IntentionEdit, timeMs: number): null | CommandFailure {
  const outcome = editIntentions(txn, edit, timeMs);
  if (outcome === undefined) return null;
  const keyOf = nameKeyOf(edit);
  const failure =
    outcome.next === undefined
      ? removeConfigEntry(txn, 'service-intentions', outcome.destination, keyOf)
      : putConfigEntry(txn, outcome.next, keyOf);
  return failure ?? null;
}

function isIntentionEdit(value: unknown): value is IntentionEdit {
  if (!isObject(value)) return false;
  switch (value.operation) {
    case 'create':
    case 'update':
      return typeof value.id === 'string' && isIntentionRequest(value.intention);
    case 'delete':
      return typeof value.id === 'string';
    case 'upsert':
      return isIntentionRequest(value.intention);
    case 'delete-exact':
      return [value.source, value.peer, value.destination].every((name) => typeof name === 'string');
    default:
      return false;
  }
}

const isIntentionRequest = schema.guard(intentionRequest);
