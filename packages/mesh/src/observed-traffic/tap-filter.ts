import { hashText } from '@lictor/base';
import { foldName, isSameName, LictorError, type TapFilter, type TappedCall, type TapQuery } from '@lictor/protocol/internal';
import { isServiceName, MAX_TAP_METHOD_LENGTH, MAX_TAP_PATH_LENGTH } from './report.ts';

const STATUS = /^[1-5](?:\d\d|xx)$/;
const PATH_PREFIX = /^\/[^?#\s]*$/;

/** @throws LictorError `invalid-argument` */
export function validateTapQuery(query: TapQuery): void {
  const problem = problemOf(query);
  if (problem !== undefined) throw new LictorError('invalid-argument', `Invalid tap: ${problem}`);
}

/** The filter sees only what a record shows, so that it cannot be used to guess a query. */
export function matchesTap({ source, method, path, status, outcome }: TapFilter, call: TappedCall): boolean {
  return (
    (!source || (call.SourcePeer === '' && isSameName(source, call.Source))) &&
    (!method || method.toUpperCase() === call.Method.toUpperCase()) &&
    (!path || call.Path.startsWith(path)) &&
    (!status || String(call.Status).startsWith(status.replace('xx', ''))) &&
    (!outcome || hasOutcome(call, outcome))
  );
}

/** Stands for a tapped service in the list that every agent may read. An agent that mistakes one service for another only asks in vain. */
export function tapMarkOf(service: string): number {
  return hashText(foldName(service));
}

function problemOf({ destination, filter: { source, method, path, status } }: TapQuery): string | undefined {
  if (!isServiceName(destination)) return 'the destination must be the name of one service';
  if (source && !isServiceName(source)) return 'the source must be the name of one service';
  if (method && method.length > MAX_TAP_METHOD_LENGTH) return `the method may have ${MAX_TAP_METHOD_LENGTH} characters`;
  if (path && path.length > MAX_TAP_PATH_LENGTH) return `the path may have ${MAX_TAP_PATH_LENGTH} characters`;
  if (path && !PATH_PREFIX.test(path)) return 'the path must begin with "/", and cannot have a query or spaces';
  if (status && !STATUS.test(status)) return 'the status must be a code such as 404, or a class such as 5xx';
  return undefined;
}

function hasOutcome({ Outcome, Failed }: TappedCall, wanted: NonNullable<TapFilter['outcome']>): boolean {
  if (wanted === 'failed') return Failed;
  return wanted === 'trouble' ? Failed || Outcome !== 'allowed' : Outcome === wanted;
}
