import type { ReadonlySignal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { formatRate, plural } from '../../text/format.ts';
import type { Camera } from './camera.ts';
import { type Condition, labelOf } from './condition.ts';
import { placeLabels, spotsAvoiding } from './layout/labels.ts';
import { type Route, routeOf } from './layout/route.ts';
import type { SceneLink } from './scene.ts';
import type { View } from './view.ts';

/** With more links, those without trouble are hairlines until one of their services is pointed at. The table names them all. */
const MAX_FULL_LINKS = 200;
/** Up to this number of links, all show their figures at any zoom. */
const MAX_LABELLED_LINKS = 16;

interface Props {
  readonly view: View;
  readonly camera: Camera;
  readonly selected: string | undefined;
  /** The id of the node or link under the pointer, or with the keyboard's focus. */
  readonly pointedAt: ReadonlySignal<string | undefined>;
  readonly onPoint: (id: string | undefined) => void;
  readonly onSelect: (link: SceneLink) => void;
}

type Routed = Props & { readonly routeFor: (link: SceneLink) => Route };

/** The lines between the nodes. What the pointer highlights is a second layer, so that pointing does not render all lines again. */
export function Links(props: Props) {
  const { view, onPoint, onSelect } = props;
  const { scene, layout } = view;
  const routeFor = useMemo(() => {
    const routes = new Map<string, Route>();
    return ({ id, from, to }: SceneLink): Route => {
      if (!routes.has(id)) routes.set(id, routeOf(layout.boxes.get(from)!, layout.boxes.get(to)!, layout.spacing));
      return routes.get(id)!;
    };
  }, [layout]);
  const names = new Map(scene.nodes.map(({ id, name }) => [id, name]));
  const isFull = ({ condition }: SceneLink): boolean => scene.links.length <= MAX_FULL_LINKS || condition.rank > 0;
  // The hairlines that leave one column are one element, because thousands of elements would slow every frame.
  const bundles = Map.groupBy(
    scene.links.filter((link) => !isFull(link)),
    ({ from }) => layout.boxes.get(from)!.x,
  );
  return (
    <>
      <svg class="topology-links" role="group" aria-label="Edges">
        {Array.from(bundles, ([x, links]) => (
          <path key={x} class="hairline" d={links.map((link) => routeFor(link).path).join('')} />
        ))}
        {scene.links.filter(isFull).map((link) => (
          <g
            key={link.id}
            role="button"
            aria-label={`${names.get(link.from)} to ${names.get(link.to)}: ${textOf(link).join(' ').trim()}`}
            onClick={() => onSelect(link)}
            onPointerEnter={({ pointerType }) => pointerType === 'mouse' && onPoint(link.id)}
            onPointerLeave={() => onPoint(undefined)}
          >
            <path class="reach" d={routeFor(link).path} />
            <Line condition={link.condition} route={routeFor(link)} perSecond={rateOf(link)} />
          </g>
        ))}
      </svg>
      <Highlight {...props} routeFor={routeFor} />
    </>
  );
}

/** Draws the links of what is pointed at or selected once more, and the labels: theirs, or else those of trouble. */
function Highlight({ view, camera, selected, pointedAt, routeFor, onSelect }: Routed) {
  const { links } = view.scene;
  const spotsFor = useMemo(() => spotsAvoiding(links.length <= MAX_FULL_LINKS ? links.map(routeFor) : []), [links, routeFor]);
  const subjects = [pointedAt.value, selected];
  const active = links.filter(({ id, from, to }) => subjects.includes(id) || subjects.includes(from) || subjects.includes(to));
  const detail = camera.detail.value;
  const showsAll = links.length <= (detail === 'near' ? MAX_FULL_LINKS : MAX_LABELLED_LINKS);
  const isTelling = ({ condition, edges }: SceneLink): boolean =>
    condition.rank > 0 || (condition.line === 'declared' && edges[0]?.verdict === 'permissions');
  const standing = detail === 'far' ? [] : links.filter((link) => showsAll || isTelling(link)).slice(-MAX_FULL_LINKS);
  // Trouble is placed first, so its labels stay where they are when others appear.
  const wanted = new Set([...standing.toReversed(), ...active.toReversed()]);
  const labels = placeLabels([...wanted], (link) => spotsFor(routeFor(link)));
  const dimsRest = active.length > 0 && links.length <= MAX_FULL_LINKS;
  return (
    <div class={`topology-highlight ${dimsRest ? 'dims-rest' : ''}`} aria-hidden="true">
      <svg class="topology-links" aria-hidden="true">
        {active.map((link) => link.id === selected && <path class="halo" d={routeFor(link).path} />)}
        {active.map((link) => (
          <Line key={link.id} condition={link.condition} route={routeFor(link)} perSecond={rateOf(link)} />
        ))}
      </svg>
      {Array.from(labels, ([link, { x, y }]) => (
        <span
          key={link.id}
          class={`topology-label ${link.condition.tone} ${link.id === selected ? 'selected' : ''}`}
          style={{ left: `${x}px`, top: `${y}px` }}
          onClick={() => onSelect(link)}
        >
          <b>{textOf(link)[0]}</b>
          {textOf(link)[1]}
        </span>
      ))}
    </div>
  );
}

interface LineProps {
  readonly condition: Pick<Condition, 'line' | 'tone'>;
  readonly route: Pick<Route, 'path' | 'end' | 'heading'>;
  readonly perSecond?: number;
}

/** A line ends in a bar when intentions stop calls, and in an arrow otherwise. It widens in steps, so that it seldom changes. */
export function Line({ condition: { line, tone }, route: { path, end, heading }, perSecond = 0 }: LineProps) {
  const isBarred = line === 'denials' || (line === 'declared' && tone !== 'plain');
  const head = isBarred ? `m${-3 * heading} -7v14h${-3 * heading}v-14z` : `l${-7 * heading} -3.5v7z`;
  const weight = perSecond >= 100 ? 'heavy' : perSecond >= 1 ? 'medium' : 'light';
  return (
    <g class={`topology-line ${line} ${tone} ${weight}`}>
      <path d={path} />
      <path class="head" d={`M${end.x} ${end.y}${head}`} />
    </g>
  );
}

function rateOf({ edges }: SceneLink): number {
  return edges.reduce((sum, { figures }) => sum + (figures?.perSecond ?? 0), 0);
}

function textOf(link: SceneLink): readonly [string, string] {
  const { edges, condition } = link;
  if (edges.length === 1) return labelOf(edges[0]!);
  if (condition.rank <= 0) return [formatRate(rateOf(link)), plural(edges.length, 'edge')];
  const alike = edges.filter((edge) => edge.condition.rank > 0 && edge.condition.line === condition.line);
  return [`${alike.length} of ${edges.length}`, labelOf(alike[0]!)[1]];
}
