import type { PlantedBug } from '../../packages/test-kit/src/mutants.ts';
import { plant } from '../../packages/test-kit/src/plant.ts';

/** Mistakes in the invalidation of kept answers, each with the trial that must find it. The simulator has those that need a cluster. */
export const PLANTED_BUGS: readonly (PlantedBug & { readonly trial: string })[] = [
  {
    name: 'ignores changes of secondary indexes',
    file: 'server/src/state/change-clock.ts',
    find: 'changedIn[slotOfName(group, value)] = batch;',
    replace: 'void [group, value];',
    trial: 'shows a new instance',
  },
  {
    name: 'ignores changes of permissions',
    file: 'server/src/rpc/read-validity.ts',
    find: '!this.#hasSameRights(this.#token)',
    replace: 'false',
    trial: 'ends with the permission',
  },
  {
    name: 'ignores a new default token',
    file: 'api/src/http/kept-replies.ts',
    find: "defaultToken === this.#deps.tokens.get('default')",
    replace: 'true',
    trial: 'ends with the default token',
  },
  {
    name: 'ignores the headers of a request',
    file: 'api/src/http/kept-replies.ts',
    find: 'headerOf(message, name) === value',
    replace: 'true',
    trial: 'is not given to a request with other headers',
  },
  {
    name: 'ignores a new token of DNS',
    file: 'api/src/dns/kept-resolutions.ts',
    find: 'token === this.#circumstances.token',
    replace: 'true',
    trial: 'ends with the token of DNS',
  },
];

// The agent under test imports this file before its own sources.
const planted = process.env['LICTOR_PLANTED_BUG'];
if (planted !== undefined) plant(PLANTED_BUGS, planted);
