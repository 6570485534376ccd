import { messageOf } from '@lictor/base';
import type { UiEvent } from '@lictor/protocol/internal';
import { type Signal, signal } from '@preact/signals';
import { useLayoutEffect, useMemo } from 'preact/hooks';
import { readEvents } from './streams.ts';
import { fetchAgent, inDatacenter } from './request.ts';
import { token } from './session.ts';

const RETRY_MS = 2000;
/** The agent sends heartbeats, so a stream that is silent for this long is dead. */
const MAX_SILENCE_MS = 45_000;

/** The current answer to a path of the API. */
export interface LiveAnswer<Value> {
  /** The HTTP status, or 0 until the first answer has arrived. */
  readonly status: number;
  readonly value: Value | undefined;
  readonly error: string;
  readonly isFiltered: boolean;
  /** The status is 404, or was before the servers began to fail. */
  readonly isAbsent?: boolean;
}

const PENDING: LiveAnswer<never> = { status: 0, value: undefined, error: '', isFiltered: false };

/** The reason why the page gets no updates; undefined while it gets them. */
export const outage = signal<string | undefined>(undefined);

/** The answer that each mounted component holds, with its path. */
const watchers = new Map<Signal<LiveAnswer<unknown>>, string>();
let stream = new AbortController();
let timer: number | undefined;

/** Follows a path of the API while the component is mounted. All paths share one stream, as browsers open only six connections to a host. */
export function useLive<Value>(target: string): LiveAnswer<Value> {
  return useLiveEach<Value>([target])[0]!;
}

/** Follows a list of paths that may change. A path that stays in the list keeps its answer. */
export function useLiveEach<Value>(targets: readonly string[]): LiveAnswer<Value>[] {
  const watched = targets.map(inDatacenter);
  const known = useMemo(() => new Map<string, Signal<LiveAnswer<unknown>>>(), [token.value]);
  for (const target of known.keys()) if (!watched.includes(target)) known.delete(target);
  for (const target of watched) if (!known.has(target)) known.set(target, signal(PENDING));
  useLayoutEffect(() => {
    const followed = [...known];
    for (const [target, answer] of followed) watchers.set(answer, target);
    refresh();
    return () => {
      for (const [, answer] of followed) watchers.delete(answer);
      refresh();
    };
  }, [known, watched.join('\n')]);
  return watched.map((target) => known.get(target)!.value as LiveAnswer<Value>);
}

/** Substitutes a value for a 404, for paths that answer so when there is nothing to list. */
export function orElse<Value>(answer: LiveAnswer<Value>, value: Value): LiveAnswer<Value> {
  if (!answer.isAbsent) return answer;
  return { ...answer, status: answer.status === 404 ? 200 : answer.status, value };
}

/** Reads all paths again. The changes of one render share one new stream, and a tab in the background has none. */
export function refresh(): void {
  stream.abort();
  connectAfter(0);
}

function connectAfter(delayMs: number): void {
  clearTimeout(timer);
  timer = window.setTimeout(() => {
    stream.abort();
    stream = new AbortController();
    if (watchers.size > 0 && !document.hidden) void follow(stream.signal);
  }, delayMs);
}

async function follow(abort: AbortSignal): Promise<void> {
  const query = new URLSearchParams([...new Set(watchers.values())].map((target) => ['watch', target]));
  const expectData = (): void => {
    if (abort.aborted) return;
    clearTimeout(timer);
    timer = window.setTimeout(() => fail('The agent does not answer.'), MAX_SILENCE_MS);
  };
  const fail = (reason: string): void => {
    if (abort.aborted) return;
    outage.value = reason;
    connectAfter(RETRY_MS * (0.5 + Math.random()));
  };
  try {
    expectData();
    const response = await fetchAgent(`api/events?${query}`, { signal: abort });
    for await (const event of readEvents(response.body!, expectData)) if (!abort.aborted) deliver(event);
    fail('The agent has closed the connection.');
  } catch (error) {
    fail(messageOf(error));
  }
}

function deliver({ Path, Status: status, Filtered: isFiltered, Body }: UiEvent): void {
  outage.value = undefined;
  for (const [answer, target] of watchers) {
    if (target !== Path) continue;
    // An election or an outage of the servers must not empty the page, or discard what the user is editing.
    const kept = status >= 500 || status === 429 ? answer.peek() : undefined;
    const isAbsent = status === 404 || kept?.isAbsent === true;
    answer.value =
      status === 200
        ? { status, value: Body, error: '', isFiltered }
        : { status, value: kept?.value, error: String(Body), isFiltered, isAbsent };
  }
}

/** The names of the catalog's services without their sidecars, which forms suggest. */
export function useServiceNames(): string[] {
  return Object.keys(useLive<object>('/v1/catalog/services').value ?? {}).filter((name) => !name.endsWith('-sidecar-proxy'));
}
