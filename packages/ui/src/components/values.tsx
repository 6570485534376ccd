import { signal } from '@preact/signals';
import { CircleCheck, Info, OctagonAlert, TriangleAlert } from 'lucide';
import type { ComponentChildren } from 'preact';
import { link } from '../api/location.ts';
import { formatRelative } from '../text/format.ts';
import { Icon } from './icon.tsx';

export type Tone = 'good' | 'warn' | 'bad' | 'plain';

const WORDS_BY_TONE: readonly (readonly [Tone, readonly string[]])[] = [
  ['good', ['passing', 'allow', 'allowed', 'alive', 'healthy', 'active', 'leader', 'valid', 'current']],
  ['warn', ['warning', 'audit', 'audited', 'leaving', 'pending', 'establishing', 'expiring', 'some errors', 'partly denied']],
  ['bad', ['critical', 'deny', 'denied', 'failed', 'failing', 'unhealthy', 'terminated', 'expired', 'rejected', 'disconnected']],
];

const NOTICE_ICONS = { good: CircleCheck, warn: TriangleAlert, bad: OctagonAlert, plain: Info };

/** Stands for a figure that does not exist. */
export const NO_VALUE = <span class="muted">–</span>;

const nowMs = signal(Date.now());
setInterval(() => (nowMs.value = Date.now()), 10_000);

export function toneOf(status: string): Tone {
  return WORDS_BY_TONE.find(([, words]) => words.includes(status))?.[0] ?? 'plain';
}

/** A status as a word, so that colour is never its only sign. */
export function Status({ is, count }: { is: string; count?: number | string | undefined }) {
  return <span class={`badge status ${toneOf(is)}`}>{count === undefined ? is : `${count} ${is}`}</span>;
}

export function Tags({ of }: { of: readonly string[] | null | undefined }) {
  return of?.map((tag) => <span class="badge plain">{tag}</span>);
}

export function Notice({ tone = 'plain', children }: { tone?: Tone; children: ComponentChildren }) {
  return (
    <div class={`notice ${tone}`} role={tone === 'bad' ? 'alert' : 'note'}>
      <Icon of={NOTICE_ICONS[tone]} />
      <div>{children}</div>
    </div>
  );
}

export function WarningList({ of }: { of: readonly string[] }) {
  return of.map((warning) => <Notice tone="warn">{warning}</Notice>);
}

/** A time in RFC 3339, or in ms since 1970. */
export function Time({ at }: { at: string | number | null | undefined }) {
  if (!at) return null;
  const date = new Date(at);
  return (
    <time dateTime={typeof at === 'string' ? at : date.toISOString()} title={date.toLocaleString()}>
      {formatRelative(date.getTime(), nowMs.value)}
    </time>
  );
}

/** Names with values. Those without a value are left out. */
export function Facts({ of }: { of: Readonly<Record<string, ComponentChildren>> | null | undefined }) {
  const facts = Object.entries(of ?? {}).filter(([, value]) => Boolean(value) || value === 0);
  if (facts.length === 0) return null;
  return (
    <dl class="facts">
      {facts.map(([name, value]) => (
        <div>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** A block of code. It is focusable, so that it can be scrolled with the keyboard. */
export function Code({ children }: { children: ComponentChildren }) {
  return <pre tabIndex={0}>{children}</pre>;
}

export function ServiceLink({ name }: { name: string }) {
  return <a href={link('services', name)}>{name}</a>;
}

export function NodeLink({ name }: { name: string }) {
  return <a href={link('nodes', name)}>{name}</a>;
}
