import { X } from 'lucide';
import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef } from 'preact/hooks';
import { IconButton } from '../../components/icon.tsx';
import { Facts } from '../../components/values.tsx';
import { formatLatency, formatRate, formatShare } from '../../text/format.ts';
import type { Figures } from '../traffic/figures.ts';
import type { Condition } from './condition.ts';

/** Shows what is selected beside the drawing. It takes the keyboard's focus, and Escape closes it. */
export function Panel({ title, onClose, children }: { title: string; onClose: () => void; children: ComponentChildren }) {
  const panel = useRef<HTMLElement>(null);
  const id = useId();
  useEffect(() => panel.current?.focus({ preventScroll: true }), [title]);
  return (
    <section class="topology-panel" ref={panel} tabIndex={-1} aria-labelledby={id} onKeyDown={({ key }) => key === 'Escape' && onClose()}>
      <header>
        <h2 id={id}>{title}</h2>
        <IconButton icon={X} label="Close" onClick={onClose} />
      </header>
      {children}
    </section>
  );
}

export function FigureFacts({ of: { perSecond, success, denied, audited, latencyMs } }: { of: Figures }) {
  return (
    <Facts
      of={{
        Rate: formatRate(perSecond),
        Success: success !== undefined && formatShare(success),
        Denied: denied > 0 && formatShare(denied),
        Audited: audited > 0 && formatShare(audited),
        P50: latencyMs && formatLatency(latencyMs.P50),
        P99: latencyMs && formatLatency(latencyMs.P99),
      }}
    />
  );
}

export function ConditionBadge({ of: { word, tone, line } }: { of: Condition }) {
  return <span class={`badge ${line === 'calls' ? 'good' : tone}`}>{word}</span>;
}
