import { batch, computed, signal } from '@preact/signals';
import { translateAddress } from '../text/address.ts';
import { segmentsOf } from '../text/path.ts';
import { hasDraft, mayLeavePage } from './draft.ts';
import { settings } from './session.ts';

const BASE = new URL(document.baseURI).pathname;
const pathname = signal(location.pathname);
const search = signal(location.search);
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
  readAddress();
}

/** Shows another address in place of the present one, which leaves the history. */
export function redirect(href: string): void {
  history.replaceState(position, '', href);
  readAddress();
}

/** A parameter of the address. Searches, filters and selections live there, so that Back, a reload and a shared link keep them. */
export function parameter(name: string): string {
  return new URLSearchParams(search.value).get(name) ?? '';
}

/** Changes parameters of the address, and removes those that are empty. The history gets no entry, so Back still leaves the page. */
export function setParameters(changes: Readonly<Record<string, string>>): void {
  redirect(withParameters(location.pathname + location.search, changes));
}

export function withParameters(href: string, changes: Readonly<Record<string, string>>): string {
  const url = new URL(href, location.origin);
  for (const [name, value] of Object.entries(changes)) {
    if (value === '') url.searchParams.delete(name);
    else url.searchParams.set(name, value);
  }
  return url.pathname + url.search;
}

/** Binds a parameter to one of the keys of `options`. An address that names none of them shows the fallback. */
export function choice<Key extends string>(
  name: string,
  options: Readonly<Record<Key, unknown>>,
  fallback: NoInfer<Key>,
): readonly [Key, (key: Key) => void] {
  const given = parameter(name);
  return [Object.hasOwn(options, given) ? (given as Key) : fallback, (key) => setParameters({ [name]: key === fallback ? '' : key })];
}

/** Removes a secret from the address. It is not used, because a link could otherwise sign its reader in with the token of its author. */
export function dropTokenParameter(): void {
  if (parameter('token') !== '') setParameters({ token: '' });
}

/** Replaces an address of Consul's UI, from a bookmark or a runbook, with the one that shows the same object here. */
export function adoptAddress(): void {
  const { segments: translated, parameters = {} } = translateAddress(segments.value, settings.value.Datacenter);
  if (linkIn(...translated) !== linkIn(...segments.value)) redirect(withParameters(linkIn(...translated) + location.search, parameters));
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
  readAddress();
}

function readAddress(): void {
  batch(() => {
    pathname.value = location.pathname;
    search.value = location.search;
  });
}

function positionInHistory(): number {
  return typeof history.state === 'number' ? history.state : 0;
}
