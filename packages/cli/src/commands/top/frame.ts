import { styleText } from 'node:util';
import { printable } from '@lictor/base';
import { formatDuration, type TrafficEdge } from '@lictor/protocol/internal';
import { formatEdges, selectEdges, shorten } from './edges.ts';
import type { Observation } from './observation.ts';
import { FIRST_VIEW, ORDERS, type View } from './view.ts';

/** The rows that show no edge: two of the header, one of column titles and one of keys. */
const FIXED_ROWS = 4;

export interface Frame {
  readonly observation: Observation;
  /** Why the observation is out of date; empty when it is not. */
  readonly failure: string;
  readonly view: View;
}

export interface Display {
  readonly columns: number;
  readonly rows: number;
  readonly hasColor: boolean;
}

interface Line {
  readonly text: string;
  readonly style?: 'red' | 'yellow' | 'bold' | 'inverse' | undefined;
}

/** Renders all edges without styles, for a pipe. */
export function renderPlain(observation: Observation): string {
  const lines = content({ observation, failure: '', view: FIRST_VIEW }, Infinity, Infinity);
  return lines.map(({ text }) => printable(text)).join('\n');
}

/** Renders one line for each row of the display. */
export function renderScreen(frame: Frame, display: Display): string[] {
  const lines = content(frame, display.columns, pageRowsOf(display));
  return Array.from({ length: display.rows }, (_, row) => {
    const { text, style } = row === display.rows - 1 ? keysLine(frame.view) : (lines[row] ?? { text: '' });
    const shown = shorten(printable(text), display.columns);
    return display.hasColor && style !== undefined ? styleText(style, shown, { validateStream: false }) : shown;
  });
}

export function pageRowsOf({ rows }: Display): number {
  return Math.max(1, rows - FIXED_ROWS);
}

/** Keeps the last page full when the user scrolls too far or edges disappear. */
export function limitScrolling({ observation, view }: Frame, display: Display): View {
  const hidden = selectEdges(observation.traffic.Edges, view).length - pageRowsOf(display);
  return { ...view, scrolled: Math.max(0, Math.min(view.scrolled, hidden)) };
}

function content({ observation, failure, view }: Frame, columns: number, pageRows: number): Line[] {
  const { Edges, Since, Until, Truncated, Hidden } = observation.traffic;
  const seconds = Math.max(1, (Date.parse(Until) - Date.parse(Since)) / 1000);
  const page = selectEdges(Edges, view).slice(view.scrolled, view.scrolled + pageRows);
  const [titles = '', ...rows] = formatEdges(page, seconds, columns);
  const summary = [
    `Edges: ${page.length < Edges.length ? `${page.length} of ` : ''}${Edges.length}${Truncated ? ' (incomplete)' : ''}`,
    ...(Hidden === undefined ? [] : ['The token may hide others']),
    `With denials: ${Edges.filter(({ Denied }) => Denied > 0).length}`,
    `Period: ${formatDuration(Math.round(seconds) * 1000)} until ${Until.slice(11, 19)} UTC`,
    ...(view.search === '' ? [] : [`Filter: ${view.search}`]),
  ];
  const nothing =
    Edges.length === 0 ? 'No calls were reported in this period, or the token may not see them.' : 'No edge matches the filter.';
  return [
    failure === '' ? clusterLine(observation) : { text: `Out of date, trying again: ${failure}`, style: 'red' },
    { text: summary.join('   ') },
    { text: titles, style: 'bold' },
    ...(page.length === 0 ? [{ text: nothing }] : page.map((edge, at) => ({ text: rows[at] ?? '', style: styleOf(edge) }))),
  ];
}

function clusterLine({ leader, servers, criticalChecks, hidesChecks }: Observation): Line {
  const healthy = servers === undefined ? 'unknown' : `${servers.healthy} of ${servers.total}`;
  const critical = criticalChecks === undefined ? 'unknown' : `${criticalChecks}${hidesChecks ? ' that the token may see' : ''}`;
  return {
    text: `Leader: ${leader || 'none'}   Healthy servers: ${healthy}   Critical checks: ${critical}`,
    style: leader === '' || servers?.healthy !== servers?.total ? 'red' : undefined,
  };
}

function styleOf({ Denied, Audited, Errors }: TrafficEdge): Line['style'] {
  if (Denied > 0) return 'red';
  return Audited + Errors > 0 ? 'yellow' : undefined;
}

function keysLine({ order, search, isTyping }: View): Line {
  const orders = ORDERS.map((each) => `${each[0]} ${each === order ? `[${each}]` : each}`).join('  ');
  return { text: isTyping ? `/${search}_  Enter keep  Esc clear` : `q quit  / filter  ↑↓ scroll  ${orders}`, style: 'inverse' };
}
