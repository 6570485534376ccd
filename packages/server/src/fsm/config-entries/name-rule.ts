import { foldName } from '@lictor/protocol/internal';
import type { StateReader } from '../../state/types.ts';
import { hasFeature } from '../features.ts';

/** Maps a service name to its key: names with equal keys are one service. */
export type NameKey = (name: string) => string;

/**
 * Says how a command compares service names. The first release compared them by case and does not know the mark `ignoresCase`, so commands
 * carry the mark only once all servers of the cluster support it. Older commands in the log still apply with exact names, because a server
 * that replays the log must reach the same state as one that restored a snapshot.
 */
export interface NameRule {
  readonly ignoresCase?: true;
}

const IGNORE_CASE: NameRule = { ignoresCase: true };
const EXACT: NameRule = {};

/** The rule for a command that is proposed now. */
export function currentNameRule(reader: StateReader): NameRule {
  return hasFeature(reader, 'names-ignore-case') ? IGNORE_CASE : EXACT;
}

export function nameKeyOf(command: NameRule): NameKey {
  return command.ignoresCase === true ? foldName : (name) => name;
}
