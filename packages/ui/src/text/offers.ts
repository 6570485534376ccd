/** An option of a picker. */
export interface Offer<Item> {
  readonly item: Item;
  readonly detail?: string | undefined;
}

/**
 * Returns the offers that contain every word of the search and are not chosen, each name once. An exact name comes first, and then the names
 * that begin with the search, so that Enter adds what was typed.
 */
export function findOffers<Item>(
  offers: readonly Offer<Item>[],
  search: string,
  chosen: readonly Item[],
  nameOf: (item: Item) => string,
): Offer<Item>[] {
  const wanted = search.toLowerCase();
  const words = wanted.split(/\s+/);
  const seen = new Set(chosen.map(nameOf));
  const ranks: [Offer<Item>[], Offer<Item>[], Offer<Item>[], Offer<Item>[]] = [[], [], [], []];
  for (const offer of offers) {
    if (seen.has(nameOf(offer.item))) continue;
    seen.add(nameOf(offer.item));
    const name = nameOf(offer.item).toLowerCase();
    const text = `${name} ${offer.detail?.toLowerCase() ?? ''}`;
    // A colon separates the parts of a name, as in `web:dc1`.
    if (`:${name}:`.includes(`:${wanted}:`)) ranks[0].push(offer);
    else if (name.startsWith(wanted)) ranks[1].push(offer);
    else if (words.every((word) => text.includes(word))) ranks[name.includes(wanted) ? 2 : 3].push(offer);
  }
  return ranks.flat();
}
