import { startServer } from '@lictor/test-kit';

export interface RecordedResponse {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  /** A text that is sent instead of `body`. */
  readonly text?: string;
}

export interface FakeAgent {
  /** The agent's address, `127.0.0.1:port`. */
  readonly address: string;
  /** The requests as `METHOD path?query`, followed by a blank and the body when there is one. */
  readonly requests: readonly string[];
  close(): Promise<void>;
}

/**
 * Serves recorded answers by method and path, and records the requests. It suits tests of arguments and rendering; the replay in the
 * conformance package tests commands against a real agent.
 */
export async function startFakeAgent(answers: Readonly<Record<string, RecordedResponse>>): Promise<FakeAgent> {
  const requests: string[] = [];
  const server = await startServer(({ method, url, body }, response) => {
    const target = `${method} ${url}`;
    requests.push(body === '' ? target : `${target} ${body}`);
    const answer = answers[target] ?? answers[target.split('?')[0] ?? ''];
    response.writeHead(answer?.status ?? (answer === undefined ? 404 : 200), { 'x-consul-index': '10', ...answer?.headers });
    response.end(answer?.text ?? (answer?.body === undefined ? '' : JSON.stringify(answer.body)));
  });
  return { address: server.address, requests, close: () => server.close() };
}
