import type { GraphedService, ListedService, ObservedTraffic } from '@lictor/protocol/internal';
import { useMemo, useRef } from 'preact/hooks';
import type { LiveAnswer } from '../../api/live.ts';
import { settings, token } from '../../api/session.ts';
import { Loaded, Loading } from '../../components/loaded.tsx';
import { Notice } from '../../components/values.tsx';
import { Camera } from './camera.ts';
import { Explorer } from './explorer.tsx';
import { buildMesh, type MeshSources } from './mesh.ts';

const NONE: readonly never[] = [];

interface Props {
  readonly service: string | undefined;
  readonly traffic: LiveAnswer<ObservedTraffic>;
  readonly declared: LiveAnswer<GraphedService[]>;
  readonly listed: LiveAnswer<ListedService[]>;
}

/** Joins the three answers that make up the mesh, and says what is missing from them. */
export function LoadedMesh({ service, traffic, declared, listed }: Props) {
  const camera = useMemo(() => new Camera(), []);
  // Servers do not tell a caller without a token that something is hidden.
  const isAnonymous = settings.value.ACLsEnabled && token.value === '';
  const isListComplete = listed.status === 200 && !listed.isFiltered && !isAnonymous;

  // The last sources stay while another period loads, and during a gesture, whose frames an update of thousands of edges would delay.
  const sources = useRef<MeshSources | undefined>(undefined);
  if (traffic.value !== undefined && declared.status !== 0 && listed.status !== 0 && !camera.isMoving)
    sources.current = { traffic: traffic.value, declared: declared.value ?? NONE, listed: listed.value ?? NONE, isListComplete };
  const shown = sources.current;
  const mesh = useMemo(() => shown && buildMesh(shown), [shown?.traffic, shown?.declared, shown?.listed, shown?.isListComplete]);
  const answer = traffic.status === 0 && shown !== undefined ? { ...traffic, status: 200, value: shown.traffic } : traffic;
  return (
    <Loaded answer={answer} what="edges">
      {({ Truncated, Hidden }) => (
        <>
          {Hidden === 'some' && !answer.isFiltered && <Notice tone="warn">Edges may be hidden from your token.</Notice>}
          {Truncated && <Notice tone="warn">The servers have reached a limit, so edges may be missing.</Notice>}
          {declared.error !== '' && <Notice tone="warn">Upstreams without calls may be missing: {declared.error}</Notice>}
          {mesh === undefined ? <Loading what="services" /> : <Explorer mesh={mesh} service={service} hidden={Hidden} camera={camera} />}
        </>
      )}
    </Loaded>
  );
}
