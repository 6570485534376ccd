import { computed, signal } from '@preact/signals';
import { segmentsOf } from '../text/path.ts';
import { settings } from './session.ts';

const BASE = new URL(document.baseURI).pathname;
const pathname = signal(location.pathname);
const segments = computed(() => segmentsOf(pathname.value.slice(BASE.length)));

/** Addresses have Consul's form, `/ui/dc1/services/web`, so that bookmarks and links in runbooks go on working. */
export const datacenter = computed(() => segments.value[0] || settings.value.Datacenter);
/** The segments after the datacenter. */
export const route = computed(() => segments.value.slice(1));
/** The datacenter that requests and commands must name, because it is not the agent's own. */
export const remoteDatacenter = computed(() => (datacenter.value === settings.value.Datacenter ? undefined : datacenter.value));

/** True while an editor has text that is not saved. */
export const hasDraft = signal(false);

export function linkIn(...names: readonly string[]): string {
  return BASE + names.map(encodeURIComponent).join('/');
}

export function link(...names: readonly string[]): string {
  return linkIn(datacenter.value, ...names);
}

export function navigate(href: string): void {
  history.pushState(null, '', href);
  pathname.value = location.pathname;
}

/** Follows the history and plain clicks on the UI's own links without loading the page again. */
export function followLinks(): void {
  addEventListener('popstate', () => (pathname.value = location.pathname));
  addEventListener('beforeunload', (event) => hasDraft.value && event.preventDefault());
  addEventListener('click', (event) => {
    const href = (event.target as Element).closest('a')?.getAttribute('href');
    if (!href?.startsWith(BASE) || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    if (!hasDraft.value || confirm('Discard the text that you have not saved?')) navigate(href);
  });
}
