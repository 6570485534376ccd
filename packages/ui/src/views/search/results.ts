import { messageOf } from '@lictor/base';
import type { ListedService } from '@lictor/protocol/internal';
import { Box, FileText, Folder, type IconNode, KeyRound, Server } from 'lucide';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { link } from '../../api/location.ts';
import { fetchAgent, inDatacenter, HttpError } from '../../api/request.ts';
import { MENU, SETTINGS } from '../../menu.ts';
import { path } from '../../text/path.ts';
import { entryLink } from '../kv/keys.ts';
import { type Index, indexOf, rank } from './rank.ts';
import { readList } from '../../api/streams.ts';

const RESULTS_PER_GROUP = 6;
const MAX_CATALOG_BYTES = 64 * 1024 * 1024;
/** This holds the names of about 200,000 keys. A larger store is searched one folder at a time. */
const MAX_KEYS_BYTES = 8 * 1024 * 1024;

const PAGES = indexOf(
  [
    ...Object.values(MENU)
      .flat()
      .map(({ section, name, icon }) => ({ name, icon, segments: [section] })),
    ...['Tokens', 'Policies', 'Roles', 'Auth methods'].map((name) => ({
      name,
      icon: KeyRound,
      segments: ['acls', name.toLowerCase().replace(' ', '-')],
    })),
    { ...SETTINGS, segments: [SETTINGS.section] },
  ],
  ({ name }) => name,
);

export interface Result {
  readonly name: string;
  readonly href: string;
  readonly icon: IconNode;
  readonly detail?: string | undefined;
}

export interface Group {
  readonly title: string;
  readonly results: readonly Result[];
  readonly total: number;
  readonly grade: number;
}

export interface Results {
  /** The group with the best match comes first. */
  readonly groups: readonly Group[];
  readonly isLoading: boolean;
  /** Sentences on what the search does not cover. */
  readonly gaps: readonly string[];
}

interface Listing<Item> {
  readonly target: string;
  readonly index?: Index<Item> | undefined;
  /** The reason why there is no index. */
  readonly gap?: string;
  /** A shorter list might be readable. */
  readonly isTooWide?: boolean;
}

/** Each list is read once while the search is open. The keys, which can be many, are read only when something has been typed. */
export function useResults(text: string): Results {
  const search = text.trim();
  const services = useListing<ListedService>('/v1/internal/ui/services', MAX_CATALOG_BYTES, ({ Name }) => Name);
  const nodes = useListing<{ Node: string; Address: string }>('/v1/catalog/nodes', MAX_CATALOG_BYTES, ({ Node }) => Node);
  const allKeys = useListing<string>(search && '/v1/kv/?keys', MAX_KEYS_BYTES, String);
  const folder = search.slice(0, search.lastIndexOf('/') + 1);
  const keysOfFolder = useListing<string>(allKeys?.isTooWide ? path`/v1/kv/${folder}?keys&separator=/` : '', MAX_KEYS_BYTES, String);
  const keys = allKeys?.isTooWide ? keysOfFolder : allKeys;

  const [plain, sidecars] = useMemo(() => separateSidecars(services?.index?.items), [services]);
  const groups = useMemo(() => {
    const limit = search === '' ? PAGES.items.length : RESULTS_PER_GROUP;
    const group = <Item>(title: string, index: Index<Item> | undefined, describe: (item: Item) => Result): Group[] => {
      if (index === undefined) return [];
      const { best, total, grade } = rank(index, search, limit);
      return total === 0 ? [] : [{ title, results: best.map(describe), total, grade }];
    };
    const pages = group('Pages', PAGES, ({ name, icon, segments }) => ({ name, icon, href: link(...segments) }));
    if (search === '') return pages;
    return [
      ...group('Services', plain, describeService),
      ...pages,
      ...group('Nodes', nodes?.index, ({ Node, Address }) => ({ name: Node, detail: Address, icon: Server, href: link('nodes', Node) })),
      ...group('Keys', keys?.index, (name) => ({ name, icon: name.endsWith('/') ? Folder : FileText, href: entryLink(name) })),
      ...group('Sidecars', sidecars, describeService),
    ].sort((one, other) => one.grade - other.grade);
  }, [search, services, nodes, keys]);

  const listings = Object.entries(search === '' ? {} : { Services: services, Nodes: nodes, Keys: keys });
  const gaps = listings.flatMap(([what, listing]) => (listing?.gap ? [`${what} are not searched: ${listing.gap}`] : []));
  if (search !== '' && keysOfFolder?.index) gaps.push('Keys are searched one folder at a time. Type the path from its beginning.');
  return { groups, gaps, isLoading: listings.some(([, listing]) => listing === undefined) };
}

/** Sidecars have the names of their services, and would take every second place among them. */
function separateSidecars(services: readonly ListedService[] = []): Index<ListedService>[] {
  return [false, true].map((isSidecar) =>
    indexOf(
      services.filter(({ Kind }) => (Kind === 'connect-proxy') === isSidecar),
      ({ Name }) => Name,
    ),
  );
}

function describeService({ Name: name, Kind, PeerName }: ListedService): Result {
  if (PeerName) return { name, icon: Box, detail: `from ${PeerName}`, href: link('peers', PeerName, name) };
  return { name, icon: Box, detail: Kind?.endsWith('-gateway') ? Kind : undefined, href: link('services', name) };
}

/** Reads a list, unless the target is empty. It is undefined until the answer has come. */
function useListing<Item>(target: string, maxBytes: number, nameOf: (item: Item) => string): Listing<Item> | undefined {
  const [listing, setListing] = useState<Listing<Item>>();
  useEffect(() => {
    if (target === '' || target === listing?.target) return undefined;
    const request = new AbortController();
    void read(target, maxBytes, nameOf, request.signal).then((answer) => request.signal.aborted || setListing({ target, ...answer }));
    return () => request.abort();
  }, [target]);
  return listing?.target === target ? listing : undefined;
}

async function read<Item>(
  target: string,
  maxBytes: number,
  nameOf: (item: Item) => string,
  signal: AbortSignal,
): Promise<Omit<Listing<Item>, 'target'>> {
  try {
    const items = await readList<Item>(await fetchAgent(inDatacenter(target), { signal }), maxBytes);
    return items === undefined ? { gap: 'There are too many.', isTooWide: true } : { index: indexOf(items, nameOf) };
  } catch (error) {
    const status = error instanceof HttpError ? error.status : undefined;
    // With `enable_key_list_policy`, a token that may not list all keys may still list a folder.
    return status === 404 ? {} : { gap: messageOf(error), isTooWide: status === 403 };
  }
}
