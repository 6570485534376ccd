import { runTranscript as run, type TranscriptCommands } from '@lictor/test-kit';
import type { SwimOptions } from '../swim/index.ts';
import { type Delivery, TranscriptPool } from './transcript-pool.ts';

type Words = readonly string[];

/** Runs a transcript and returns it with the actual output. `testdata/README.md` lists the commands. */
export function runTranscript(text: string): string {
  const pool = new TranscriptPool();
  const commands: TranscriptCommands['commands'] = {
    pool: (words) => {
      const hosts = words.filter((word) => !word.includes('='));
      for (const host of hosts) pool.add(host, optionsOf(words), hosts);
      pool.discardRumours();
    },
    start: ([host = '', ...words]) => pool.add(host, optionsOf(words), []),
    wait: ([ms = '', ...hosts]) => pool.wait(Number(ms), hosts.length > 0 ? hosts : pool.hosts),
    run: ([ms = '', ...hosts]) => pool.wait(Number(ms), hosts.length > 0 ? hosts : pool.hosts, true),
    deliver: (words) => pool.deliver(matcherOf(words)),
    lose: (words) => pool.lose(matcherOf(words)),
    settle: () => pool.settle(),
    join: ([host = '', to = '']) => pool.act(host, (core, nowMs) => void core.join(`10.0.0.${to.charCodeAt(0)}:8301`, nowMs)),
    leave: ([host = '']) => pool.act(host, (core, nowMs) => core.leave(nowMs)),
    tags: ([host = '', ...pairs]) => pool.act(host, (core, nowMs) => core.setTags(tagsOf(pairs), nowMs)),
    crash: ([host = '']) => pool.crash(host),
    status: (hosts) => pool.status(hosts.length > 0 ? hosts : pool.hosts),
  };
  return run(text, { commands, takeLines: () => pool.takeLines() });
}

/** Matches messages by `a>b`, `>b`, `a>` or a message type; by all words if there are several. */
function matcherOf(words: Words): (delivery: Delivery) => boolean {
  return ({ from, to, types }) =>
    words.every((word) => {
      const [wantedFrom, wantedTo] = word.split('>');
      if (wantedTo === undefined) return types.includes(word);
      return (wantedFrom === '' || wantedFrom === from) && (wantedTo === '' || wantedTo === to);
    });
}

function tagsOf(pairs: Words): Record<string, string> {
  return Object.fromEntries(pairs.map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)]));
}

/** Parses `name=x id=y` and SWIM options by their names: `probeIntervalMs=1000`, `buddy=false`. */
function optionsOf(words: Words): Partial<SwimOptions> {
  const options: Record<string, string | number | boolean> = {};
  for (const [name, value] of Object.entries(tagsOf(words.filter((word) => word.includes('='))))) {
    if (name === 'name' || name === 'id') options[name] = value;
    else options[name] = value === 'true' || value === 'false' ? value === 'true' : Number(value);
  }
  return options as Partial<SwimOptions>;
}
