import { readFileSync } from 'node:fs';

/** One line of testdata/observed/1.21/http.jsonl: a request and Consul's response. */
export interface RecordedRow {
  readonly group: string;
  readonly request: {
    readonly method: string;
    readonly path: string;
    readonly headers?: Readonly<Record<string, string>>;
    /** An object is sent as JSON, a string unchanged. `<600000 bytes>` stands for a body of that length. */
    readonly body?: unknown;
  };
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text?: string;
  readonly body?: unknown;
  /** Whether the response's JSON is indented. */
  readonly pretty?: boolean;
  /** Length of a response that is not text. */
  readonly bytes?: number;
}

export function readRecorded<Row = RecordedRow>(path: URL): Row[] {
  return readFileSync(path, 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Row);
}

const PLACEHOLDER_BYTES = /^<(\d+) bytes>$/;

/** Returns the body to send; undefined when there is none. */
export function requestBody(body: unknown): string | undefined {
  if (body === undefined) return undefined;
  if (typeof body !== 'string') return JSON.stringify(body);
  const size = PLACEHOLDER_BYTES.exec(body)?.[1];
  return size === undefined ? body : 'x'.repeat(Number(size));
}
