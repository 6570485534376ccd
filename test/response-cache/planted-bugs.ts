import { plant, type PlantedBug } from '@lictor/test-kit';

/** Mistakes in the invalidation of cached answers, each with the trial that must find it. The simulator has those that need a cluster. */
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
    find: '!this.#hasSamePermissions(this.#token)',
    replace: 'false',
    trial: 'ends with the permission',
  },
  ...['service', 'node'].map((resource) => ({
    name: `shares the whole catalog with a token that may not read one ${resource}`,
    file: 'server/src/rpc/catalog-reader.ts',
    find: `own.allowsPrefix('${resource}', '', 'read')`,
    replace: `own.allowsAny('${resource}', 'read')`,
    trial: 'is shared only by tokens that may read all of it',
  })),
  {
    name: 'leaves a subscription with the query of its former permissions',
    file: 'server/src/rpc/state-reads.ts',
    find: 'return this.#open(call, this.#resolve(call));',
    replace: 'return call.shared;',
    trial: 'of a subscription loses what its token may no longer read',
  },
  {
    name: 'ignores a new default token',
    file: 'api/src/http/response-cache.ts',
    find: "defaultToken === this.#deps.tokens.get('default')",
    replace: 'true',
    trial: 'ends with the default token',
  },
  {
    name: 'ignores the headers of a request',
    file: 'api/src/http/response-cache.ts',
    find: 'headerOf(message, name) === value',
    replace: 'true',
    trial: 'is not given to a request with other headers',
  },
  {
    name: 'ignores a new token of DNS',
    file: 'api/src/dns/record-cache.ts',
    find: 'token === this.#scope.token',
    replace: 'true',
    trial: 'ends with the token of DNS',
  },
];

/** Mistakes that the ACL matrix must find, each with the step at which it fails. */
export const MATRIX_BUGS: readonly (PlantedBug & { readonly failure: string })[] = [
  {
    name: 'shares a kept evaluation between tokens with different permissions',
    file: 'server/src/rpc/state-reads.ts',
    find: '(id = this.#nextPermissionId++)',
    replace: '(id = 0)',
    failure: 'without a token',
  },
  {
    name: 'keeps an answer past a change of a policy',
    file: 'server/src/rpc/read-validity.ts',
    find: 'authorizer === this.#permissions?.authorizer && index === this.#permissions.index',
    replace: 'true',
    failure: 'after a change of the policy',
  },
];

/** Mistakes that the check of linearizability must find in the histories of clients that read in this mode. */
export const HISTORY_BUGS: readonly (PlantedBug & { readonly readMode: '' | '?consistent' })[] = [
  {
    name: 'keeps an answer past a write',
    file: 'server/src/rpc/read-validity.ts',
    find: '!store.changeClock.isCurrent(this.#stamp)',
    replace: 'false',
    readMode: '',
  },
  {
    name: 'gives a consistent read an answer that was not confirmed',
    file: 'api/src/cache/response-cache.ts',
    find: 'if (holds) return answer;',
    replace: 'return answer;',
    readMode: '?consistent',
  },
];

export const ALL_BUGS: readonly PlantedBug[] = [...PLANTED_BUGS, ...MATRIX_BUGS, ...HISTORY_BUGS];

/** Returns the variables with which an agent runs from its sources and has this bug. */
export function environmentWith(name: string): NodeJS.ProcessEnv {
  return { LICTOR_SOURCE: '1', LICTOR_PLANTED_BUG: name, NODE_OPTIONS: `--import=${import.meta.url}` };
}

// The agent under test imports this file before its own sources.
const planted = process.env['LICTOR_PLANTED_BUG'];
if (planted !== undefined) plant(ALL_BUGS, planted);
