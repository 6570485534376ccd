import { emitKeypressEvents, type Key } from 'node:readline';
import { type Clock, sleep } from '@lictor/base';
import { defineApiCommand, describeError, limitArguments, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, durationFlag, stringFlag } from '../../framework/flags.ts';
import { serverFlags } from '../../framework/http-flags.ts';
import { type Io, print, type Terminal } from '../../framework/io.ts';
import { type Display, type Frame, limitScrolling, pageRowsOf, renderPlain, renderScreen } from './frame.ts';
import { hidesNodes, type Observation, observe } from './observation.ts';
import { applyKey, FIRST_VIEW } from './view.ts';

const REFRESH_MS = 2_000;

/** Switches to the alternate screen and hides the cursor. It also turns wrapping off, because some characters are wider than one column. */
const ENTER = '\x1b[?1049h\x1b[?25l\x1b[?7l';
const LEAVE = '\x1b[?7h\x1b[?25h\x1b[?1049l';

interface ScreenListeners {
  readonly onKey: (key: Key) => void;
  readonly onResize: () => void;
  readonly onGone: () => void;
}

interface Screen {
  draw(lines: readonly string[]): void;
  /** Restores the terminal. */
  close(): void;
}

export interface ObservationSource {
  readonly clock: Clock;
  readonly first: Observation;
  readonly next: (signal: AbortSignal) => Promise<Observation>;
}

export const command = defineApiCommand({
  usage: `
Usage: {program} top [options]

  Shows which services call each other, with their rate, errors and latency.
  Denied calls are red and name their rule. The last line lists shortcuts.

      $ {program} top -service=web -window=15m

  Without a terminal it prints the table once.

  See docs/reference/diagnosis.md.
`,
  handlesSignals: true,
  flags: {
    datacenter: serverFlags.datacenter,
    once: booleanFlag('Print the table once, without colors.'),
    service: stringFlag('Show only the calls from and to this service.', '', 'name'),
    window: durationFlag('Aggregate calls over this time window. Default: 1m.', 60_000),
  },
  run: async ({ flags, args, io, client }) => {
    limitArguments(args, 0);
    const scope = { service: flags.service, windowMs: flags.window, hidesNodes: await hidesNodes(client(), io.signal) };
    const next = (signal: AbortSignal) => observe(client(), scope, signal);
    const first = await withErrorPrefix('Error reading the traffic', () => next(io.signal));
    const terminal = flags.once || io.env.TERM === 'dumb' ? undefined : io.terminal;
    if (terminal === undefined) print(io, renderPlain(first));
    else await showLive({ clock: client().clock, first, next }, terminal, io);
  },
});

/** Shows frames until the user quits. While the agent fails, the last observation stays, marked as out of date. */
async function showLive({ clock, first, next }: ObservationSource, terminal: Terminal, io: Io): Promise<void> {
  const quit = new AbortController();
  const signal = AbortSignal.any([io.signal, quit.signal]);
  // A serial line or a container's terminal may report no size.
  const display = (): Display => ({ columns: terminal.output.columns || 80, rows: terminal.output.rows || 24, hasColor: !io.env.NO_COLOR });
  let frame: Frame = { observation: first, failure: '', view: FIRST_VIEW };
  const show = (change: Partial<Frame>): void => {
    const changed = { ...frame, ...change };
    frame = { ...changed, view: limitScrolling(changed, display()) };
    screen.draw(renderScreen(frame, display()));
  };
  const stopListening = io.onSignal(() => quit.abort(), ['SIGQUIT', 'SIGUSR2']);
  const screen = openScreen(terminal, {
    onKey: (key) => {
      const view = applyKey(frame.view, key, pageRowsOf(display()));
      if (view === 'quit') quit.abort();
      else show({ view });
    },
    onResize: () => show({}),
    onGone: () => quit.abort(),
  });
  const refresh = async (): Promise<Partial<Frame>> => {
    try {
      await sleep(clock, REFRESH_MS, signal);
      return { observation: await next(signal), failure: '' };
    } catch (error) {
      // The request's URL would push the reason off the screen.
      return { failure: describeError(error).replace(/^Get "[^"]*": /, '') };
    }
  };
  try {
    for (let change: Partial<Frame> = {}; !signal.aborted; change = await refresh()) show(change);
  } finally {
    screen.close();
    stopListening();
  }
}

/** Takes over a terminal until `close` or the end of the process, which includes an uncaught error. */
function openScreen({ input, output }: Terminal, { onKey, onResize, onGone }: ScreenListeners): Screen {
  const onKeypress = (_text: unknown, key: Key): void => onKey(key);
  const close = (): void => {
    process.off('exit', close);
    output.off('resize', onResize).write(LEAVE);
    // The listener for errors stays, because a closed terminal refuses the change of its mode.
    input.off('keypress', onKeypress).setRawMode(false).pause();
  };
  process.on('exit', close);
  emitKeypressEvents(input);
  input.on('error', onGone).on('end', onGone).on('keypress', onKeypress).setRawMode(true);
  output.on('resize', onResize).write(ENTER);
  return {
    draw: (lines) => {
      if (!output.writableNeedDrain) output.write(lines.map((line, row) => `\x1b[${row + 1}H\x1b[K${line}`).join(''));
    },
    close,
  };
}
