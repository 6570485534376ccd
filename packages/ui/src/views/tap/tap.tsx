import type { TapPage } from '@lictor/protocol/internal';
import { Activity, Pause, Play } from 'lucide';
import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { type LiveAnswer, useLive } from '../../api/live.ts';
import { remoteDatacenter } from '../../api/location.ts';
import { token } from '../../api/session.ts';
import { CopyButton } from '../../components/copy.tsx';
import { Empty } from '../../components/empty.tsx';
import { Icon } from '../../components/icon.tsx';
import { Notice } from '../../components/values.tsx';
import { formatCount, plural } from '../../text/format.ts';
import { path } from '../../text/path.ts';
import { formatCommand } from '../../text/shell.ts';
import { chosenFilters, Filters } from './filters.tsx';
import { addPage, EMPTY_LOG, MAX_ROWS, type TapLog } from './log.ts';
import { describeTapInstance, Records } from './records.tsx';

/** Each filter is a tap of its own on every instance, so one begins only when the user has stopped typing. */
const SETTLE_MS = 400;

/** The live calls to a service. The proxies apply the filters, so that a rare call is not lost among many others. */
export function Tap({ service }: { service: string }) {
  const [isRunning, setRunning] = useState(true);
  const filters = chosenFilters();
  const target = useSettled(`${path`/v1/connect/tap/${service}`}?${new URLSearchParams(filters)}`);
  const [log, setLog] = useState(EMPTY_LOG);
  const [answer, setAnswer] = useState<LiveAnswer<TapPage>>();
  useLayoutEffect(() => setLog(EMPTY_LOG), [target, token.value, remoteDatacenter.value]);
  const toggle = (): void => {
    setRunning(!isRunning);
    setLog((before) => ({ ...before, last: undefined }));
  };
  const onAnswer = (next: LiveAnswer<TapPage>): void => {
    const { status, value } = next;
    setAnswer(next);
    if (status === 200 && value !== undefined) setLog((before) => addPage(before, value));
  };
  const { source, ...flags } = filters;
  const command = formatCommand('tap', { datacenter: remoteDatacenter.value, ...flags }, source ? [source, service] : [service]);
  const current = isRunning ? answer : undefined;
  const isFailing = current !== undefined && current.status > 200;
  return (
    <>
      {isRunning && <Feed target={target} onAnswer={onAnswer} />}
      <Filters service={service} />
      <div class="row">
        <button type="button" class="primary tap-switch" onClick={toggle}>
          <Icon of={isRunning ? Pause : Play} /> {isRunning ? 'Pause' : 'Start'}
        </button>
        <button type="button" onClick={() => setLog((before) => ({ ...EMPTY_LOG, last: before.last }))}>
          Clear
        </button>
        <CopyButton label="Copy command" text={command} />
        <span class="muted tap-counts">{countsOf(log)}</span>
        <State isRunning={isRunning} page={current?.value} isFailing={isFailing} />
      </div>
      {current && <Problems service={service} answer={current} log={log} />}
      {log.rows.length > 0 && <Records service={service} rows={log.rows} />}
      {log.rows.length === 0 && !isFailing && (
        <Empty title={isRunning ? 'Waiting for calls' : 'The tap is paused'} icon={Activity}>
          Calls to {service}
          {Object.keys(filters).length > 0 && ' that match the filters'} appear here while the tap runs. Bodies, headers and queries are
          never shown.
        </Empty>
      )}
    </>
  );
}

/** Reads the tap while it is mounted. Without reads the servers end it. */
function Feed({ target, onAnswer }: { target: string; onAnswer: (answer: LiveAnswer<TapPage>) => void }) {
  const answer = useLive<TapPage>(target);
  useLayoutEffect(() => onAnswer(answer), [answer]);
  return null;
}

function State({ isRunning, isFailing, page }: { isRunning: boolean; isFailing: boolean; page: TapPage | undefined }) {
  const [tone, text] = !isRunning ? ['plain', 'Paused'] : isFailing ? ['bad', 'Interrupted'] : coverageOf(page);
  return (
    <span class={`badge ${tone}`} role="status">
      {text}
    </span>
  );
}

function coverageOf(page: TapPage | undefined): readonly [tone: string, text: string] {
  if (page?.Instances === 0) return ['warn', 'No instances'];
  if (page === undefined || (page.Tapped < page.Instances && page.Silent.length === 0)) return ['plain', 'Starting'];
  const all = plural(page.Instances, 'instance');
  return page.Tapped === page.Instances ? ['good', `Live on ${all}`] : ['warn', `Live on ${formatCount(page.Tapped)} of ${all}`];
}

function Problems({ service, answer: { status, error, value }, log }: { service: string; answer: LiveAnswer<TapPage>; log: TapLog }) {
  if (status === 403)
    return (
      <Notice tone="warn">
        A tap needs a token with service:write on {service}. {error}
      </Notice>
    );
  if (status > 200) return <Notice tone="bad">{error}</Notice>;
  if (value === undefined) return null;
  const { Instances, Tapped, Silent } = value;
  return (
    <>
      {Instances === 0 && (
        <Notice tone="warn">{service} has no sidecar, gateway or native instance, so the mesh sees no calls to it.</Notice>
      )}
      {Silent.length > 0 && (
        <Notice tone="warn">
          No answer from {Silent.map(describeTapInstance).join(', ')}
          {Instances - Tapped > Silent.length && ' and others'}. A proxy that is down, is too old, or reports no traffic cannot be tapped.
        </Notice>
      )}
      {log.skipped > 0 && <Notice>Not every call is shown. A narrower filter shows more of those that it selects.</Notice>}
      {log.hasGap && (
        <Notice>The tap has begun again, so calls may be missing. It ends when the leader changes or this tab is hidden.</Notice>
      )}
    </>
  );
}

function countsOf({ received, skipped }: TapLog): string {
  const kept = received > MAX_ROWS ? `Last ${formatCount(MAX_ROWS)} of ` : '';
  return `${kept}${plural(received, 'call')}${skipped > 0 ? `, ${formatCount(skipped)} skipped` : ''}`;
}

function useSettled(value: string): string {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), SETTLE_MS);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}
