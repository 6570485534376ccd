import { Crosshair, EyeOff, type IconNode, X } from 'lucide';
import { choice, parameter, setParameters } from '../../api/location.ts';
import { Form, Select } from '../../components/fields.tsx';
import { Icon } from '../../components/icon.tsx';
import { SearchField } from '../../components/table.tsx';
import { FILTERS, focusOn, HOPS, hiddenServices, PERIODS, setOpenGroups, unhide } from './address.ts';
import { GROUPINGS } from './groups.ts';
import type { Mesh } from './mesh.ts';
import type { View } from './view.ts';

export function Toolbar({ view, onSubmitSearch }: { view: View; onSubmitSearch: () => void }) {
  const [period, setPeriod] = choice('period', PERIODS, '5m');
  const [filter, setFilter] = choice('show', FILTERS, 'all');
  const [hops, setHops] = choice('hops', HOPS, '1');
  const [grouping, setGrouping] = view.grouping;
  const groups = view.scene.nodes.filter(({ group }) => group);
  const isAnyOpen = groups.some(({ group }) => group?.isOpen);
  const toggleAll = (): void => {
    setParameters({ service: '', edge: '', view: '' });
    setOpenGroups(isAnyOpen ? [] : groups.map(({ name }) => name));
  };
  return (
    <div class="toolbar topology-toolbar">
      <Form onSubmit={onSubmitSearch}>
        <SearchField label="Find a service" value={parameter('find')} onChange={(find) => setParameters({ find, page: '' })} />
      </Form>
      {view.focus !== '' && <Select label="Distance" value={hops} onChange={setHops} options={HOPS} />}
      <Select label="Period" value={period} onChange={setPeriod} options={PERIODS} />
      <Select label="Show" value={filter} onChange={setFilter} options={FILTERS} />
      <Select label="Group by" value={grouping} onChange={setGrouping} options={GROUPINGS} />
      {groups.length > 0 && (
        <button type="button" onClick={toggleAll}>
          {isAnyOpen ? 'Close all' : 'Open all'}
        </button>
      )}
    </div>
  );
}

/** The focus and the hidden services, each as a button that undoes it. */
export function FilterChips({ mesh, focus }: { mesh: Mesh; focus: string }) {
  const hidden = hiddenServices();
  if (focus === '' && hidden.length === 0) return null;
  const nameOf = (id: string): string => mesh.services.get(id)?.name ?? id;
  return (
    <div class="row">
      {focus !== '' && <Chip icon={Crosshair} text={`Focus on ${nameOf(focus)}`} undo="show the whole mesh" onUndo={() => focusOn('')} />}
      {hidden.map((id) => (
        <Chip icon={EyeOff} text={`${nameOf(id)} is hidden`} undo="show it" onUndo={() => unhide(id)} />
      ))}
    </div>
  );
}

function Chip({ icon, text, undo, onUndo }: { icon: IconNode; text: string; undo: string; onUndo: () => void }) {
  return (
    <button type="button" class="topology-chip" aria-label={`${text}: ${undo}`} onClick={onUndo}>
      <Icon of={icon} />
      {text}
      <Icon of={X} />
    </button>
  );
}
