/** An option of a picker. */
export interface PickerOption<Item> {
  readonly item: Item;
  readonly detail?: string | undefined;
}

/**
 * Returns the options that contain every word of the search and are not chosen, each name once. An exact name comes first, and then the names
 * that begin with the search, so that Enter adds what was typed.
 */
export function findOptions<Item>(
  options: readonly PickerOption<Item>[],
  search: string,
  chosen: readonly Item[],
  nameOf: (item: Item) => string,
): PickerOption<Item>[] {
  const wanted = search.toLowerCase();
  const words = wanted.split(/\s+/);
  const seen = new Set(chosen.map(nameOf));
  const ranks: [PickerOption<Item>[], PickerOption<Item>[], PickerOption<Item>[], PickerOption<Item>[]] = [[], [], [], []];
  for (const option of options) {
    if (seen.has(nameOf(option.item))) continue;
    seen.add(nameOf(option.item));
    const name = nameOf(option.item).toLowerCase();
    const text = `${name} ${option.detail?.toLowerCase() ?? ''}`;
    // A colon separates the parts of a name, as in `web:dc1`.
    if (`:${name}:`.includes(`:${wanted}:`)) ranks[0].push(option);
    else if (name.startsWith(wanted)) ranks[1].push(option);
    else if (words.every((word) => text.includes(word))) ranks[name.includes(wanted) ? 2 : 3].push(option);
  }
  return ranks.flat();
}
