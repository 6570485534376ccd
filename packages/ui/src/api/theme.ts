import { signal } from '@preact/signals';

const THEME_KEY = 'lictor.theme';

/** `system`, `light` or `dark`. */
export const theme = signal(localStorage.getItem(THEME_KEY) ?? 'system');

export function setTheme(name: string): void {
  localStorage.setItem(THEME_KEY, name);
  theme.value = name;
}

/** Applies the theme, also when another tab changes it. */
export function followTheme(): void {
  theme.subscribe((name) => (document.documentElement.dataset.theme = name));
  addEventListener('storage', () => (theme.value = localStorage.getItem(THEME_KEY) ?? 'system'));
}
