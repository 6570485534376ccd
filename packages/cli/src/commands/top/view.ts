import type { Key } from 'node:readline';
import { printable } from '@lictor/base';

/** The sort orders. The user chooses one by pressing its first letter. */
export const ORDERS = ['rate', 'errors', 'latency', 'denied', 'name'] as const;
export type Order = (typeof ORDERS)[number];

/** The order, filter and scroll position that the user has chosen with keys. */
export interface View {
  readonly order: Order;
  readonly search: string;
  readonly isTyping: boolean;
  /** The number of edges above the screen. */
  readonly scrolled: number;
}

export const FIRST_VIEW: View = { order: 'rate', search: '', isTyping: false, scrolled: 0 };

/** @param pageRows The number of edges that fit on the screen */
export function applyKey(view: View, key: Key, pageRows: number): View | 'quit' {
  const { name = '', sequence, ctrl } = key;
  if (ctrl) return name === 'c' || name === 'd' ? 'quit' : view;
  if (name === 'escape') return { ...FIRST_VIEW, order: view.order };
  if (view.isTyping) return editFilter(view, key);
  if (name === 'q') return 'quit';
  if (sequence === '/') return { ...view, isTyping: true, scrolled: 0 };
  const order = ORDERS.find((each) => each[0] === name);
  if (order !== undefined) return { ...view, order, scrolled: 0 };
  const steps: Readonly<Record<string, number>> = { up: -1, k: -1, down: 1, j: 1, pageup: -pageRows, pagedown: pageRows };
  return { ...view, scrolled: Math.max(0, view.scrolled + (steps[name] ?? 0)) };
}

function editFilter(view: View, { name, sequence = '' }: Key): View {
  if (name === 'return' || name === 'enter') return { ...view, isTyping: false };
  if (name === 'backspace') return { ...view, search: view.search.replace(/.$/u, '') };
  return printable(sequence) === sequence ? { ...view, search: view.search + sequence } : view;
}
