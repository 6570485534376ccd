import type { Rect } from '@xyflow/system';
import { CircleCheck, CircleDashed, type IconNode, OctagonX, TriangleAlert, X, Zap } from 'lucide';
import { useLayoutEffect, useState } from 'preact/hooks';
import { Icon } from '../../components/icon.tsx';
import { toneOf } from '../../components/values.tsx';
import { plural } from '../../text/format.ts';
import { ERRORS, isTroubled, type ServiceStatus } from './condition.ts';
import type { SceneNode } from './scene.ts';
import type { View } from './view.ts';

export const STATUS_ICONS: Readonly<Record<ServiceStatus, IconNode>> = {
  passing: CircleCheck,
  unknown: CircleDashed,
  'some errors': Zap,
  warning: TriangleAlert,
  failing: Zap,
  critical: OctagonX,
};

interface Props {
  readonly view: View;
  readonly found: ReadonlySet<string> | undefined;
  readonly selected: string | undefined;
  /** From afar, the icons of services without trouble are specks that only take time to paint. */
  readonly isFar: boolean;
  readonly onPoint: (id: string | undefined) => void;
  readonly onReveal: (box: Rect) => void;
  readonly onSelect: (node: SceneNode) => void;
}

/** All nodes together are one stop of the Tab key, which leads to the one that was selected or had the focus last. */
export function Nodes({ view: { scene, layout, focus }, found, selected, isFar, onPoint, onReveal, onSelect }: Props) {
  const [visited, setVisited] = useState(selected);
  useLayoutEffect(() => setVisited((before) => selected ?? before), [selected]);
  const stop = (scene.nodes.find(({ id }) => id === visited) ?? scene.nodes[0])?.id;
  const onFocus = (element: HTMLElement, id: string): void => {
    setVisited(id);
    // A view that moved under a pressed mouse button would take the node away from the click.
    if (!element.matches(':focus-visible')) return;
    onPoint(id);
    onReveal(layout.boxes.get(id)!);
  };
  return (
    <>
      {scene.nodes.map((node) => {
        const { id, name, status, members, group } = node;
        const finding = found && (members.some((member) => found.has(member.id)) ? 'found' : 'faded');
        const classes = [
          'topology-node',
          toneOf(status),
          isTroubled(status) && 'troubled',
          group && 'group',
          id === focus && 'focus',
          finding,
        ];
        return (
          <button
            key={id}
            type="button"
            class={classes.filter(Boolean).join(' ')}
            style={styleOf(layout.boxes.get(id)!)}
            data-node={id}
            tabIndex={id === stop ? 0 : -1}
            title={describe(node)}
            aria-label={describe(node)}
            aria-expanded={group?.isOpen}
            aria-current={id === selected || undefined}
            onClick={() => onSelect(node)}
            onPointerEnter={({ pointerType }) => pointerType === 'mouse' && onPoint(id)}
            onPointerLeave={() => onPoint(undefined)}
            onFocus={({ currentTarget }) => onFocus(currentTarget, id)}
            onBlur={() => onPoint(undefined)}
          >
            {(!isFar || isTroubled(status)) && <Icon of={STATUS_ICONS[status]} />}
            <span>{name}</span>
            {group && <small>{members.length}</small>}
          </button>
        );
      })}
    </>
  );
}

export function GroupFrame({ name, box, onClose }: { name: string; box: Rect; onClose: () => void }) {
  return (
    <div class="topology-group" style={styleOf(box)}>
      <button type="button" tabIndex={-1} aria-label={`Close ${name}`} onClick={onClose}>
        {name}
        <Icon of={X} />
      </button>
    </div>
  );
}

function describe({ name, status, members, group }: SceneNode): string {
  if (group === undefined) return `${name}: ${[members[0]!.health, ERRORS[status]].filter(Boolean).join(', ')}`;
  const troubled = members.filter((member) => isTroubled(member.status)).length;
  return `${name}: group of ${plural(members.length, 'service')}${troubled === 0 ? '' : `, ${troubled} in trouble`}`;
}

function styleOf({ x, y, width, height }: Rect) {
  return { left: `${x}px`, top: `${y}px`, width: `${width}px`, height: `${height}px` };
}
