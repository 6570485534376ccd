import { useSignal } from '@preact/signals';
import { LayoutGrid, Maximize, Minus, Plus } from 'lucide';
import { useId, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Icon, IconButton } from '../../components/icon.tsx';
import { toneOf } from '../../components/values.tsx';
import { closeGroup, deselect, focusOn, hide, selectEdge, selectService, setOpenGroups } from './address.ts';
import type { Camera } from './camera.ts';
import { type Condition, ERRORS, type ServiceStatus } from './condition.ts';
import { useFraming } from './framing.ts';
import { nextBox } from './layout/place.ts';
import { Line, Links } from './links.tsx';
import { GroupFrame, Nodes, STATUS_ICONS } from './nodes.tsx';
import type { SceneLink, SceneNode } from './scene.ts';
import type { View } from './view.ts';

const LEGEND_ROUTE = { path: 'M1 8H25', end: { x: 31, y: 8 }, heading: 1 };
const LEGEND_LINES: Readonly<Record<string, Pick<Condition, 'line' | 'tone'>>> = {
  calls: { line: 'calls', tone: 'plain' },
  errors: { line: 'errors', tone: 'bad' },
  denials: { line: 'denials', tone: 'bad' },
  declared: { line: 'declared', tone: 'plain' },
};
const LEGEND_STATUSES: readonly ServiceStatus[] = ['passing', 'warning', 'critical', 'failing'];

const ARROWS: Readonly<Record<string, readonly [number, number]>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};
const PAN_STEP = 80;
const ZOOM_STEP = 1.3;
const KEYS = 'Arrows pan, + and - zoom, 0 shows all. Tab leads to the services: arrows go to the next, Enter selects, F focuses, H hides.';

interface Props {
  readonly view: View;
  readonly camera: Camera;
  /** The ids of the services that the search has found. */
  readonly found: ReadonlySet<string> | undefined;
  /** The id of a service or an edge. */
  readonly selected: string | undefined;
  readonly mayFocus: boolean;
  readonly summary: string;
}

/** The graph in its frame. Services and edges are buttons with names, so screen readers and the keyboard reach them too. */
export function Drawing({ view, camera, found, selected, mayFocus, summary }: Props) {
  const { scene, layout, groups } = view;
  const [frame, panned, zoomed] = [useRef<HTMLDivElement>(null), useRef<HTMLDivElement>(null), useRef<HTMLDivElement>(null)];
  const pointedAt = useSignal<string | undefined>(undefined);
  const keysId = useId();
  const boxes = useMemo(() => new Map(scene.nodes.map(({ id }) => [id, layout.boxes.get(id)!])), [scene, layout]);
  useLayoutEffect(() => camera.attach({ frame: frame.current!, panned: panned.current!, zoomed: zoomed.current! }), [camera]);
  const showAll = useFraming({ camera, view, boxes, found, selected });
  // The camera is set while the frame is empty. The browser would otherwise lay out a large mesh twice, first with all its details.
  const [isFramed, setFramed] = useState(false);
  useLayoutEffect(() => setFramed(true), []);

  const activate = ({ id, name, group }: SceneNode): void => {
    if (group === undefined) return selectService(id);
    return group.isOpen ? closeGroup(name) : setOpenGroups([...groups.open, name]);
  };
  const follow = ({ edges }: SceneLink): void => {
    const { id, from, to } = edges[0]!;
    if (edges.length === 1) return selectEdge(id);
    setOpenGroups([...groups.open, ...[from, to].flatMap((end) => groups.of.get(end) ?? [])]);
  };
  const actionFor = (key: string, node: SceneNode | undefined): (() => void) | undefined => {
    const arrow = ARROWS[key];
    if (arrow !== undefined && node !== undefined) return () => focusNode(frame.current!, nextBox(boxes, boxes.get(node.id)!, arrow));
    if (arrow !== undefined) return () => camera.nudge({ dx: arrow[0] * PAN_STEP, dy: arrow[1] * PAN_STEP });
    if (key === '+' || key === '=' || key === '-') return () => camera.nudge({ factor: key === '-' ? 1 / ZOOM_STEP : ZOOM_STEP });
    if (key === '0') return showAll;
    if (key === 'Escape') return deselect;
    const change = { f: mayFocus ? focusOn : undefined, h: hide }[key.toLowerCase()];
    if (change === undefined || node === undefined || node.group !== undefined) return undefined;
    return () => {
      // The service's button may go away, and the keyboard would then start from the top of the page.
      frame.current!.focus();
      change(node.id);
    };
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const node = scene.nodes.find(({ id }) => id === (event.target as HTMLElement).dataset['node']);
    const action = actionFor(event.key, node);
    if (action !== undefined) event.preventDefault();
    action?.();
  };
  const pointAt = (id: string | undefined): void => {
    if (id === undefined || !camera.isMoving) pointedAt.value = id;
  };
  return (
    <div class="topology-card">
      <div class="topology-drawing">
        <div
          class={`topology-frame ${camera.detail.value}`}
          ref={frame}
          role="group"
          aria-label="Topology"
          aria-describedby={keysId}
          tabIndex={0}
          onKeyDown={onKeyDown}
          onClick={({ target }) => target === frame.current && deselect()}
        >
          <div class="panned" ref={panned}>
            <div class="zoomed" ref={zoomed}>
              {isFramed && (
                <>
                  {Array.from(layout.frames, ([name, box]) => (
                    <GroupFrame key={name} name={name} box={box} onClose={() => closeGroup(name)} />
                  ))}
                  <Links view={view} camera={camera} selected={selected} pointedAt={pointedAt} onPoint={pointAt} onSelect={follow} />
                  <Nodes
                    isFar={camera.detail.value === 'far'}
                    view={view}
                    found={found}
                    selected={selected}
                    onPoint={pointAt}
                    onReveal={(subject) => camera.reveal({ subject })}
                    onSelect={activate}
                  />
                </>
              )}
            </div>
          </div>
        </div>
        <p class="topology-keys" id={keysId}>
          {KEYS}
        </p>
      </div>
      <div class="topology-footer">
        <Legend />
        <span role="status">{summary}</span>
        <div class="topology-controls">
          <IconButton icon={Plus} label="Zoom in" onClick={() => camera.nudge({ factor: ZOOM_STEP })} />
          <IconButton icon={Minus} label="Zoom out" onClick={() => camera.nudge({ factor: 1 / ZOOM_STEP })} />
          <IconButton icon={Maximize} label="Show all" onClick={showAll} />
          <IconButton icon={LayoutGrid} label="Arrange again" onClick={view.arrangeAgain} />
        </div>
      </div>
    </div>
  );
}

function focusNode(frame: HTMLElement, id: string | undefined): void {
  if (id !== undefined) frame.querySelector<HTMLElement>(`[data-node="${CSS.escape(id)}"]`)?.focus({ preventScroll: true });
}

function Legend() {
  return (
    <ul class="topology-legend" aria-label="Legend">
      {Object.entries(LEGEND_LINES).map(([meaning, condition]) => (
        <li>
          <svg width="32" height="16" aria-hidden="true">
            <Line condition={condition} route={LEGEND_ROUTE} />
          </svg>
          {meaning}
        </li>
      ))}
      {LEGEND_STATUSES.map((status) => (
        <li class={toneOf(status)}>
          <Icon of={STATUS_ICONS[status]} />
          {ERRORS[status] ?? status}
        </li>
      ))}
    </ul>
  );
}
