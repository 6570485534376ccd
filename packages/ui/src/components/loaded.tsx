import type { ComponentChildren } from 'preact';
import { type LiveAnswer, useLive } from '../api/live.ts';
import { Notice } from './values.tsx';

interface Props<Value> {
  /** A plural noun for the answer's content, such as `services`. */
  readonly what: string;
  readonly children: (value: NonNullable<Value>) => ComponentChildren;
}

/** Shows an answer or why there is none, and says when the token's permissions hide all or part of it. */
export function Loaded<Value>({ answer, what, children }: Props<Value> & { answer: LiveAnswer<Value> }) {
  const { status, value, error, isFiltered } = answer;
  if (status === 0) return <Loading what={what} />;
  if (status === 403)
    return (
      <Notice tone="warn">
        The {what} are hidden from your token. {error}
      </Notice>
    );
  if (status === 404 || value === null) return <Notice>Not found. It does not exist, or your token may not read it.</Notice>;
  return (
    <>
      {status !== 200 && (
        <Notice tone="bad">
          The {what} {value === undefined ? 'cannot be read' : 'may be out of date'}: {error}
        </Notice>
      )}
      {isFiltered && <Notice tone="warn">Some {what} are hidden from your token.</Notice>}
      {value !== undefined && children(value)}
    </>
  );
}

/** Follows one path of the API. */
export function Live<Value>({ from, ...props }: Props<Value> & { from: string }) {
  return <Loaded answer={useLive<Value>(from)} {...props} />;
}

export function Loading({ what }: { what: string }) {
  return (
    <p class="loading" aria-busy="true">
      Loading {what}…
    </p>
  );
}
