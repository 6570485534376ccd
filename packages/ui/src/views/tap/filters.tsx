import type { ObservedTraffic } from '@lictor/protocol/internal';
import { useLive } from '../../api/live.ts';
import { parameter, setParameters } from '../../api/location.ts';
import { Select, TextField } from '../../components/fields.tsx';
import { path } from '../../text/path.ts';

const NAMES = ['source', 'outcome', 'status', 'method', 'path'] as const;
const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'HEAD', 'OPTIONS'];
const STATUSES = ['2xx', '3xx', '4xx', '5xx'];
const OUTCOMES = { trouble: 'Any trouble', failed: 'Failed', denied: 'Denied', audited: 'Audited', allowed: 'Allowed' };

/** The filters that the address sets. They have the names of the API's parameters and of the command's flags. */
export function chosenFilters(): Record<string, string> {
  return Object.fromEntries(NAMES.map((name) => [name, parameter(name)] as const).filter(([, value]) => value !== ''));
}

export function Filters({ service }: { service: string }) {
  const edges = useLive<ObservedTraffic>(path`/v1/connect/traffic?destination=${service}`).value?.Edges ?? [];
  const sources = edges.filter(({ SourcePeer }) => !SourcePeer).map(({ Source }) => Source);
  const isTcp = edges.length > 0 && edges.every(({ Protocol }) => Protocol === 'tcp');
  const hasHttpFilter = parameter('status') + parameter('method') + parameter('path') !== '';
  return (
    <div class="row tap-filters" role="group" aria-label="Filters">
      <Choice label="Source" name="source" options={labelled(sources)} />
      <Choice label="Outcome" name="outcome" options={OUTCOMES} />
      {(!isTcp || hasHttpFilter) && (
        <>
          <Choice label="Status" name="status" options={labelled(STATUSES)} />
          <Choice label="Method" name="method" options={labelled(METHODS)} />
          <TextField label="Path prefix" placeholder="/" value={parameter('path')} onChange={(text) => setParameters({ path: text })} />
        </>
      )}
    </div>
  );
}

/** An address may name a value that the list lacks, such as the status 404. It becomes one more choice. */
function Choice({ label, name, options }: { label: string; name: string; options: Readonly<Record<string, string>> }) {
  const value = parameter(name);
  const all = { '': 'All', ...options, ...(value !== '' && !Object.hasOwn(options, value) && { [value]: value }) };
  return <Select<string> label={label} value={value} options={all} onChange={(chosen) => setParameters({ [name]: chosen })} />;
}

function labelled(values: readonly string[]): Record<string, string> {
  return Object.fromEntries(values.map((value) => [value, value]));
}
