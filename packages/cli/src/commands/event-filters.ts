import { CommandFailure } from '../framework/command.ts';
import { type FlagValues, stringFlag } from '../framework/flags.ts';
import { compileRegExp } from '../text/regexp.ts';

/** The flags with which `event` and `exec` choose their nodes. */
export const eventFilterFlags = {
  node: stringFlag('Send only to nodes whose name matches.', '', 'regexp'),
  service: stringFlag('Send only to nodes with an instance of a matching service.', '', 'regexp'),
  tag: stringFlag('Send only to nodes where an instance of -service has a matching tag.', '', 'regexp'),
} as const;

export type EventFilters = FlagValues<typeof eventFilterFlags>;

/** @throws CommandFailure with Consul's text */
export async function parseEventFilters({ node, service, tag }: EventFilters): Promise<EventFilters> {
  const filters = { node, service, tag };
  for (const [kind, pattern] of Object.entries(filters)) {
    if (pattern !== '') await compileRegExp(pattern, (reason) => new CommandFailure(`Failed to compile ${kind} filter regexp: ${reason}`));
  }
  if (tag !== '' && service === '') throw new CommandFailure('Cannot provide tag filter without service filter.');
  return filters;
}
