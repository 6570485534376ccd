import type { UiSettings } from '@lictor/protocol/internal';
import { signal } from '@preact/signals';

const TOKEN_KEY = 'lictor.token';

export const settings = signal<UiSettings>({ Datacenter: '', ACLsEnabled: false, DashboardURLTemplates: {} });

/** The user's secret. It is kept for this tab only, and travels in a header, never in a URL or cookie. */
export const token = signal(sessionStorage.getItem(TOKEN_KEY) ?? '');

export function setToken(secret: string): void {
  if (secret === '') sessionStorage.removeItem(TOKEN_KEY);
  else sessionStorage.setItem(TOKEN_KEY, secret);
  token.value = secret;
}
