import type { UiSettings } from '@lictor/protocol/internal';
import { type ReadonlySignal, signal } from '@preact/signals';
import { hasDraft } from './draft.ts';
import { SharedToken, type TabMessage } from './shared-token.ts';

export const settings = signal<UiSettings>({ Datacenter: '', ACLsEnabled: false, DashboardURLTemplates: {} });

const channel = new BroadcastChannel('lictor');
const shared = new SharedToken({
  ofTab: sessionStorage,
  ofBrowser: localStorage,
  tellOtherTabs: channel.postMessage.bind(channel),
  // Pages that come over plain HTTP have no `crypto.randomUUID`.
  createId: () => crypto.getRandomValues(new Uint32Array(2)).join('-'),
  hasDraft,
});

/** The user's secret. It is kept until the last tab closes, and travels in a header, never in a URL or cookie. */
export const token: ReadonlySignal<string> = shared.secret;

export function setToken(secret: string): void {
  shared.set(secret);
}

/** Makes this tab sign in and out with the others. Resolves when it knows whether it is signed in. */
export function followOtherTabs(): Promise<void> {
  channel.addEventListener('message', ({ data }: MessageEvent<TabMessage>) => shared.receive(data));
  addEventListener('storage', () => shared.follow());
  document.addEventListener('visibilitychange', () => shared.follow());
  return shared.start();
}
