import { computed, signal } from '@preact/signals';
import { segmentsOf } from '../text/path.ts';
import { hasDraft, mayLeavePage } from './draft.ts';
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

/** The position of the shown page in the tab's history. Each history entry stores its position as its state. */
let position = positionInHistory();

export function linkIn(...names: readonly string[]): string {
  return BASE + names.map(encodeURIComponent).join('/');
}

export function link(...names: readonly string[]): string {
  return linkIn(datacenter.value, ...names);
}

export function navigate(href: string): void {
  history.pushState(++position, '', href);
  pathname.value = location.pathname;
}

/** Follows the history and plain clicks on the UI's own links without loading the page again. */
export function followLinks(): void {
  addEventListener('popstate', followHistory);
  addEventListener('beforeunload', (event) => hasDraft() && event.preventDefault());
  addEventListener('click', (event) => {
    const href = (event.target as Element).closest('a')?.getAttribute('href');
    if (!href?.startsWith(BASE) || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    if (mayLeavePage()) navigate(href);
  });
}

/** A page cannot prevent Back and Forward. When the user keeps a draft, the history returns to the entry that is still shown. */
function followHistory(): void {
  if (location.pathname !== pathname.value && !mayLeavePage()) return history.go(position - positionInHistory());
  position = positionInHistory();
  pathname.value = location.pathname;
}

function positionInHistory(): number {
  return typeof history.state === 'number' ? history.state : 0;
}
