import { foldName } from '@lictor/protocol/internal';
import { parameter, setParameters } from '../../api/location.ts';

export const PERIODS = { '5m': '5 minutes', '15m': '15 minutes', '1h': '1 hour' };
export const HOPS = { '1': '1 hop', '2': '2 hops', '3': '3 hops', all: 'All hops' };
export const FILTERS = { all: 'All edges', calls: 'With calls', trouble: 'In trouble' };

/** Reads a list of names. Commas separate them, so a comma in a name is escaped. */
export function listParameter(name: string): string[] {
  const items = parameter(name).split(',').filter(Boolean);
  return items.map((item) => item.replaceAll('%2C', ',').replaceAll('%25', '%'));
}

function formatList(items: readonly string[]): string {
  return Array.from(new Set(items), (item) => item.replaceAll('%', '%25').replaceAll(',', '%2C')).join();
}

export const hiddenServices = (): string[] => listParameter('hide').map(foldName);
export const selectService = (id: string): void => setParameters({ service: id, edge: '' });
export const selectEdge = (id: string): void => setParameters({ service: '', edge: id });
export const deselect = (): void => selectEdge('');
export const setOpenGroups = (names: readonly string[]): void => setParameters({ open: formatList(names) });

/** A selection would open its group again, so it ends here. */
export function closeGroup(name: string): void {
  setParameters({ open: formatList(listParameter('open').filter((each) => each !== name)), service: '', edge: '', view: '' });
}

/** Shows only the surroundings of a service, or with '' the whole mesh again. */
export function focusOn(id: string): void {
  setParameters({ focus: id, service: '', edge: '', find: '', view: '', page: '', ...(id === '' && { hops: '' }) });
}

export function hide(id: string): void {
  setParameters({ hide: formatList([...hiddenServices(), id]), service: '', edge: '' });
}

export function unhide(id: string): void {
  setParameters({ hide: formatList(hiddenServices().filter((each) => each !== id)) });
}
