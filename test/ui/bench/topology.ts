// npx node --conditions=lictor-source test/ui/bench/topology.ts [--pictures=FOLDER]
// Measures how fast Chromium opens, pans and zooms the topology of 500 services and 3,000 edges. It needs the built command.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { EdgeReport, ObservedTraffic } from '@lictor/protocol/internal';
import type { Page } from 'playwright-core';
import { TestAgent } from '../../support/agent.ts';
import { until } from '../../support/process.ts';
import { launch } from '../support/browser.ts';

const TEAMS = `accounts ads billing cart catalog checkout content data delivery email fraud growth identity ledger loyalty maps media orders
  payments pricing reviews search stock support tax`.split(/\s+/);
const ROLES = `gateway web api admin router rules worker sync export import events queue scheduler index cache store archive metrics audit
  db`.split(/\s+/);
const SERVICES = ROLES.flatMap((role) => TEAMS.map((team) => ({ name: `${team}-${role}`, team })));
const EDGES = 3000;
const EDGES_PER_REPORT = 128;
const OPENINGS = 3;
const VIEWS = { 'groups closed': '', 'groups open': `?open=${TEAMS.join()}`, 'no groups': '?group=none' };

/** Resolves with the time since the navigation began, once a frame with nodes has been painted. */
const OPENED = `new Promise((resolve) => {
  const look = () => requestAnimationFrame(document.querySelector('[data-node]') ? () => resolve(performance.now()) : look);
  look();
})`;
const RECORD_FRAMES = `{
  const frames = (window.frameTimes = []);
  const note = (ms) => frames === window.frameTimes && (frames.push(ms), requestAnimationFrame(note));
  requestAnimationFrame(note);
}`;

const print = (line: string) => process.stdout.write(`${line}\n`);
const { pictures } = parseArgs({ options: { pictures: { type: 'string' } } }).values;
const [agent, browser] = await Promise.all([TestAgent.create(), launch()]);
try {
  await agent.start('-dev', '-log-level=info');
  await fillMesh();
  for (const [name, query] of Object.entries(VIEWS)) await measure(name, query);
} finally {
  await Promise.all([browser.close(), agent.stop()]);
}

async function fillMesh(): Promise<void> {
  const send = (method: string, path: string, body: object) => agent.json(path, { method, body: JSON.stringify(body) });
  for (const [at, { name, team }] of SERVICES.entries()) {
    await send('PUT', '/v1/catalog/register', {
      Node: team,
      Address: '127.0.0.1',
      Service: { Service: name, Port: 1, Meta: { namespace: team }, Connect: { Native: true } },
      Check: { CheckID: name, Name: 'alive', ServiceID: name, Status: at % 97 === 50 ? 'critical' : 'passing' },
    });
  }
  const edges = planEdges();
  for (let at = 0; at < edges.length; at += EDGES_PER_REPORT)
    await send('POST', '/v1/agent/lictor/traffic', { Edges: edges.slice(at, at + EDGES_PER_REPORT), Truncated: false });
  await until(async () => (await agent.json<ObservedTraffic>('/v1/connect/traffic')).Edges.length === EDGES, 'all edges are reported');
}

/** Services call later roles: three times of four in their own team, and otherwise in any. One edge in a hundred is in trouble. */
function planEdges(): EdgeReport[] {
  let seed = 1;
  const below = (limit: number): number => (seed = (seed * 48_271) % 2_147_483_647) % limit;
  const edges = new Map<string, EdgeReport>();
  while (edges.size < EDGES) {
    const [team, role] = [below(TEAMS.length), below(ROLES.length - 1)];
    const Source = `${TEAMS[team]}-${ROLES[role]}`;
    const Destination = `${TEAMS[below(4) === 0 ? below(TEAMS.length) : team]}-${ROLES[role + 1 + below(ROLES.length - 1 - role)]}`;
    const [Allowed, luck] = [10 + below(2000), below(200)];
    const counts = { Allowed, Denied: luck === 0 ? Allowed : 0, Audited: 0, Errors: luck === 1 ? Allowed >> 1 : 0 };
    const Latency = [...Array.from({ length: 8 + below(8) }, () => 0), Allowed];
    edges.set(`${Source} ${Destination}`, {
      Source,
      SourcePeer: '',
      Destination,
      Protocol: 'http',
      ...counts,
      Latency,
      LastOutcome: 'allowed',
    });
  }
  return [...edges.values()];
}

async function measure(name: string, query: string): Promise<void> {
  const openings: number[] = [];
  for (let round = 1; round <= OPENINGS; round++) {
    // Each opening has a new profile, so that no script and no position is cached.
    const page = await browser.newPage({ viewport: { width: 1360, height: 860 } });
    await page.goto(`http://${agent.address}/ui/dc1/topology${query}`, { waitUntil: 'commit' });
    openings.push(await page.evaluate<number>(OPENED));
    if (round === OPENINGS) {
      const picture = (of: string) => pictures !== undefined && page.screenshot({ path: join(pictures, `${name} ${of}.png`) });
      print(`${name}: opens in ${openings.map(Math.round).join(', ')} ms`);
      await picture('whole');
      print(`  panning the whole: ${await framesDuring(page, pan)}`);
      print(`  zooming in: ${await framesDuring(page, zoom)}`);
      await picture('near');
      print(`  panning up close: ${await framesDuring(page, pan)}`);
    }
    await page.close();
  }
}

async function pan({ mouse }: Page): Promise<void> {
  await mouse.move(1000, 450);
  await mouse.down();
  for (let step = 1; step <= 120; step++)
    await mouse.move(800 + 200 * Math.cos((step * Math.PI) / 30), 450 + 200 * Math.sin((step * Math.PI) / 30));
  await mouse.up();
}

async function zoom({ mouse }: Page): Promise<void> {
  await mouse.move(700, 400);
  for (let step = 0; step < 10; step++) await mouse.wheel(0, -100);
}

async function framesDuring(page: Page, gesture: (page: Page) => Promise<void>): Promise<string> {
  await page.evaluate(RECORD_FRAMES);
  await gesture(page);
  const times = await page.evaluate<number[]>('[window.frameTimes, (window.frameTimes = undefined)][0]');
  const gaps = times.slice(1).map((ms, at) => ms - times[at]!);
  const at = (share: number): string => (gaps.toSorted((a, b) => a - b)[Math.floor(share * (gaps.length - 1))] ?? 0).toFixed(1);
  return `${gaps.length} frames, median ${at(0.5)} ms, 95th percentile ${at(0.95)} ms, longest ${at(1)} ms`;
}
