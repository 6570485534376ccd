import { emitKeypressEvents, type Key } from 'node:readline';
import type { Terminal } from '../../framework/io.ts';

/** The alternate screen, without a cursor. Lines do not wrap, because some characters are wider than one column. */
const ENTER = '\x1b[?1049h\x1b[?25l\x1b[?7l';
const LEAVE = '\x1b[?7h\x1b[?25h\x1b[?1049l';

export interface ScreenListeners {
  readonly onKey: (key: Key) => void;
  readonly onResize: () => void;
  readonly onGone: () => void;
}

export interface Screen {
  draw(lines: readonly string[]): void;
  /** Restores the terminal. */
  close(): void;
}

/** Takes over a terminal until `close` or the end of the process, which includes an uncaught error. */
export function openScreen({ input, output }: Terminal, { onKey, onResize, onGone }: ScreenListeners): Screen {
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
