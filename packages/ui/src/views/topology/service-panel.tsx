import { Crosshair, EyeOff } from 'lucide';
import { link } from '../../api/location.ts';
import { Icon } from '../../components/icon.tsx';
import { Status, toneOf } from '../../components/values.tsx';
import { formatRate } from '../../text/format.ts';
import { HealthBadge } from '../catalog/health.tsx';
import { focusOn, hide, selectEdge } from './address.ts';
import { ERRORS } from './condition.ts';
import { type Edge, type Mesh, type Service, troubleFirst } from './mesh.ts';
import { ConditionBadge, FigureFacts, Panel } from './panel.tsx';

interface Props {
  readonly service: Service;
  readonly mesh: Mesh;
  readonly mayFocus: boolean;
  readonly onClose: () => void;
}

/** One service with the figures of the calls to it, and its edges. */
export function ServicePanel({ service: { id, name, peer, health, summary, status, namespace, figures }, mesh, mayFocus, onClose }: Props) {
  const edgesAt = (end: 'from' | 'to'): Edge[] => troubleFirst(mesh.edges.filter((edge) => edge[end] === id));
  const closeAnd = (change: (id: string) => void) => () => {
    onClose();
    change(id);
  };
  return (
    <Panel title={name} onClose={onClose}>
      <div>
        {summary === undefined ? <Status is={health} /> : <HealthBadge of={summary} />}
        {status in ERRORS && <span class={`badge ${toneOf(status)}`}>{ERRORS[status]}</span>}
        {namespace !== undefined && <span class="badge plain">namespace {namespace}</span>}
      </div>
      {figures && <FigureFacts of={figures} />}
      <div class="row">
        {mayFocus && (
          <button type="button" onClick={closeAnd(focusOn)}>
            <Icon of={Crosshair} /> Focus
          </button>
        )}
        <button type="button" onClick={closeAnd(hide)}>
          <Icon of={EyeOff} /> Hide
        </button>
        {peer === undefined && (
          <a class="button" href={link('services', name)}>
            Open service
          </a>
        )}
      </div>
      <Neighbours title="Callers" edges={edgesAt('to')} nameOf={({ from }) => mesh.services.get(from)!.name} />
      <Neighbours title="Upstreams" edges={edgesAt('from')} nameOf={({ pair }) => pair.Destination} />
    </Panel>
  );
}

function Neighbours({ title, edges, nameOf }: { title: string; edges: readonly Edge[]; nameOf: (edge: Edge) => string }) {
  if (edges.length === 0) return null;
  return (
    <div class="topology-neighbours">
      <h3>{title}</h3>
      {edges.map((edge) => (
        <button key={edge.id} type="button" onClick={() => selectEdge(edge.id)}>
          <span>{nameOf(edge)}</span>
          {edge.condition.line !== 'calls' && <ConditionBadge of={edge.condition} />}
          {edge.figures && <small>{formatRate(edge.figures.perSecond)}</small>}
        </button>
      ))}
    </div>
  );
}
