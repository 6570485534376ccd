import { describeRule } from '@lictor/mesh/browser/internal';
import type { Decision } from '@lictor/mesh/internal';
import type { Intention } from '@lictor/protocol/internal';
import { useState } from 'preact/hooks';
import { useLive } from '../../api/live.ts';
import { lictor } from '../../api/request.ts';
import { Form, TextField } from '../../components/fields.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { Code, Facts, Status } from '../../components/values.tsx';
import { path } from '../../text/path.ts';
import { describePair, type Pair, pairOf, queryOf, sourceOf } from './pair.ts';

const DECIDED_BY: Readonly<Record<Decision['layer'], string>> = {
  default: 'the default policy',
  L4: 'the action of an intention',
  L7: 'the permissions of an intention',
  error: 'an error',
};

/** What the intentions decide about a pair, or about one of its requests, and why. */
export function Explanation({ pair }: { pair: Pair }) {
  const [draft, setDraft] = useState({ method: 'GET', path: '/', header: '' });
  const [request, setRequest] = useState<Readonly<Record<string, string>>>({});
  const answer = useLive<Decision>(`/v1/connect/intentions/explain?${queryOf(pair)}&${new URLSearchParams(request)}`);
  const rule = answer.value?.ruleId && describeRule({ Rule: answer.value.ruleId, Reason: answer.value.reason });
  const matches = useLive<Record<string, Intention[]>>(path`/v1/connect/intentions/match?by=destination&name=${pair.Destination}`);
  const intention = Object.values(matches.value ?? {})[0]?.find((each) => describePair(pairOf(each)) === rule);
  const hasRequest = Object.keys(request).length > 0;
  const needsRequest = answer.value?.layer === 'L7' && !hasRequest;
  return (
    <div class="stack" role="group" aria-label="Explanation">
      {(needsRequest || hasRequest) && (
        <Form onSubmit={() => setRequest(Object.fromEntries(Object.entries(draft).filter(([, value]) => value !== '')))}>
          <div class="row">
            <TextField label="Request method" value={draft.method} onChange={(method) => setDraft({ ...draft, method })} required />
            <TextField label="Request path" value={draft.path} onChange={(text) => setDraft({ ...draft, path: text })} required />
            <TextField
              label="Request header"
              placeholder="name: value"
              value={draft.header}
              onChange={(header) => setDraft({ ...draft, header })}
            />
            <button type="submit">Explain request</button>
          </div>
        </Form>
      )}
      <Loaded answer={answer} what="intentions">
        {({ verdict, shadowVerdict, layer, precedence, permissionIndex, reason }) => (
          <Facts
            of={{
              Verdict: needsRequest ? 'depends on the request' : <Status is={verdict} />,
              'Without audit mode': shadowVerdict && <Status is={shadowVerdict} />,
              'Decided by': DECIDED_BY[layer],
              Rule: rule,
              Description: intention?.Description,
              Precedence: precedence,
              Permission: permissionIndex !== undefined && permissionIndex + 1,
              Reason: reason,
            }}
          />
        )}
      </Loaded>
      <Code>{lictor('intention explain', request, sourceOf(pair), pair.Destination)}</Code>
    </div>
  );
}
