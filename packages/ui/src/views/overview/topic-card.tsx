import { Check, EyeOff, type IconNode } from 'lucide';
import type { ComponentChildren } from 'preact';
import { useId, useState } from 'preact/hooks';
import { Icon } from '../../components/icon.tsx';
import { Status, toneOf } from '../../components/values.tsx';
import { formatCount } from '../../text/format.ts';
import type { Coverage } from './assess.ts';

const FIRST_ITEMS = 6;
const FURTHER_ITEMS = 50;

export interface Item {
  readonly subject: string;
  readonly href: string;
  /** A word of `Status`, and the count that precedes it. */
  readonly status: string;
  readonly share?: string | undefined;
  readonly detail?: ComponentChildren;
}

/** What the overview says about one question. */
export interface Topic {
  readonly items: readonly Item[];
  readonly coverage: readonly Coverage[];
}

interface Props {
  readonly title: string;
  readonly icon: IconNode;
  readonly topic: Topic;
  /** The sentence for a topic that is wholly known and has no items. */
  readonly calm: string;
  readonly actions?: ComponentChildren;
}

/** The items that need attention. The others, such as a valid certificate, only inform. */
export function concernsOf({ items }: Topic): readonly Item[] {
  return items.filter(({ status }) => ['bad', 'warn'].includes(toneOf(status)));
}

export function TopicCard({ title, icon, topic: { items, coverage }, calm, actions }: Props) {
  const id = useId();
  const [shown, setShown] = useState(FIRST_ITEMS);
  const isPending = coverage.some(({ is }) => is === 'pending');
  const gaps = coverage.flatMap((each) => (each.is === 'partial' ? each.reason : []));
  return (
    <section class="card topic" aria-labelledby={id}>
      <div class="heading">
        <h2 id={id}>
          <Icon of={icon} /> {title}
        </h2>
        <div class="row">{actions}</div>
      </div>
      {items.length > 0 && (
        <ul>
          {items.slice(0, shown).map(({ subject, href, status, share, detail }) => (
            <li>
              <a href={href}>{subject}</a> <Status is={status} count={share} />
              {detail && <div class="aside">{detail}</div>}
            </li>
          ))}
        </ul>
      )}
      {items.length > shown && (
        <button type="button" onClick={() => setShown(shown + FURTHER_ITEMS)}>
          Show more ({formatCount(items.length - shown)})
        </button>
      )}
      {isPending && (
        <p class="muted" aria-busy="true">
          Checking…
        </p>
      )}
      {!isPending && items.length + gaps.length === 0 && (
        <p class="calm good">
          <Icon of={Check} /> {calm}
        </p>
      )}
      {gaps.length > 0 && (
        <p class="aside" role="note">
          <Icon of={EyeOff} /> {gaps.join(' ')}
        </p>
      )}
    </section>
  );
}
