import type { InterfaceValue } from './interface-value.ts';
import { containsNetwork, networkMask } from './ip-network.ts';
import { reservedBy } from './rfc-networks.ts';

type Order = (one: InterfaceValue, other: InterfaceValue) => number;

const PRIVATE = reservedBy(6890) ?? [];

const ORDERS: Readonly<Record<string, Order | undefined>> = {
  address: ({ network: one }, { network: other }) => (one.bits === other.bits ? sign(one.address, other.address) : 0),
  default: (one, other) => Number(other.source.hasDefaultRoute ?? false) - Number(one.source.hasDefaultRoute ?? false),
  name: (one, other) => sign(one.name, other.name),
  port: () => 0,
  private: (one, other) => {
    const [isOne, isOther] = [isPrivate(one), isPrivate(other)];
    // Addresses of different families are only ordered when the first one is private.
    if (one.network.bits !== other.network.bits) return isOne ? -1 : 0;
    return Number(isOther) - Number(isOne);
  },
  size: ({ network: one }, { network: other }) => (one.bits === other.bits ? sign(networkMask(one), networkMask(other)) : 0),
  type: ({ network: one }, { network: other }) => one.bits - other.bits,
};

/** Sorts by comma-separated fields; `-` before a field reverses its order. @throws Error for an unknown field */
export function sortInterfaces(fields: string, interfaces: readonly InterfaceValue[]): readonly InterfaceValue[] {
  const orders = fields.split(',').map((field): Order => {
    const [, direction, name = ''] = /^([+-]?)(.*)$/s.exec(field.trim().toLowerCase()) ?? [];
    const order = Object.hasOwn(ORDERS, name) ? ORDERS[name] : undefined;
    if (order === undefined) throw new Error(`unknown sort type: ${JSON.stringify(field)}`);
    return direction === '-' ? (one, other) => -order(one, other) : order;
  });
  return insertionSort(interfaces, (one, other) => orders.reduce((decided, order) => decided || order(one, other), 0));
}

/** The orders are partial, so the result depends on the algorithm. Go sorts up to 12 items by insertion. */
function insertionSort(items: readonly InterfaceValue[], order: Order): readonly InterfaceValue[] {
  const sorted: InterfaceValue[] = [];
  for (const item of items) {
    let place = sorted.length;
    for (let before = sorted[place - 1]; before !== undefined && order(item, before) < 0; before = sorted[place - 1]) place--;
    sorted.splice(place, 0, item);
  }
  return sorted;
}

function isPrivate({ network }: InterfaceValue): boolean {
  return PRIVATE.some((reserved) => containsNetwork(reserved, network));
}

function sign<T extends bigint | string>(one: T, other: T): number {
  return one < other ? -1 : Number(one > other);
}
