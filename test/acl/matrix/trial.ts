import type { RouteName } from '@lictor/api/internal/testing';
import type { Need } from '@lictor/server/internal/testing';
import type { Fixture } from './fixtures.ts';

/** One request to a route, and the permissions that it needs. */
export interface Trial {
  /** `nothing` is for routes that ignore the token. With an empty list, the token only has to exist. */
  readonly needs: readonly Need[] | 'nothing';
  /** A permission that suffices instead of those. */
  readonly or?: Need;
  /** What follows the route's path. `{id}` stands for the id of `given`, and `{gossip}` for the gossip address of the server. */
  readonly rest?: string;
  readonly body?: unknown;
  /** An object that is created for this trial. */
  readonly given?: Fixture;
  /** For reads that filter instead of refusing: a text that only the permitted caller sees. */
  readonly shows?: string;
  /** For writes: a read whose answer the permitted request changes, and no refused one. */
  readonly changes?: string;
  /** The status of a refusal, when it is not 403. */
  readonly refusal?: number;
  /** For requests that get past the rules but cannot succeed in this cluster: their error. */
  readonly fails?: RegExp;
}

/** The trials of all routes with these paths. */
export type Trials<Prefix extends string> = Readonly<
  Record<Extract<RouteName, `${string} ${Prefix}${string}`>, Trial | readonly [Trial, ...Trial[]]>
>;

export const OPEN: Trial = { needs: 'nothing' };
