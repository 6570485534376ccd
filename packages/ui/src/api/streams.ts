import type { UiEvent } from '@lictor/protocol/internal';

/**
 * Reads the agent's events, each of which has one line of data. The browser's EventSource cannot be used, because it cannot send a token.
 */
export async function* readEvents(body: ReadableStream<Uint8Array>, onChunk: () => void): AsyncGenerator<UiEvent> {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let unfinished = '';
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    onChunk();
    const lines = decoder.decode(chunk.value, { stream: true }).split('\n');
    lines[0] = unfinished + lines[0];
    unfinished = lines.pop() ?? '';
    for (const line of lines) if (line.startsWith('data:')) yield parseEvent(line.slice('data:'.length));
  }
}

/** Reads a JSON list, or stops the download and returns undefined when it is longer than `maxBytes`. */
export async function readList<Item>(response: Response, maxBytes: number): Promise<Item[] | undefined> {
  const reader = response.body!.getReader();
  const decoder = new TextDecoder();
  let [text, bytes] = ['', 0];
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    bytes += chunk.value.length;
    if (bytes > maxBytes) {
      await reader.cancel();
      return undefined;
    }
    text += decoder.decode(chunk.value, { stream: true });
  }
  return (JSON.parse(text) as Item[] | null) ?? [];
}

/**
 * Parses an event, and turns large flags of a key into text. They have 64 bits, so a number would round them, and a write would then store
 * the rounded value.
 */
function parseEvent(json: string): UiEvent {
  const event = JSON.parse(json) as UiEvent;
  return event.Path.startsWith('/v1/kv/') ? (JSON.parse(json.replaceAll(/(?<=[{,]\s*"Flags":\s*)\d{16,}/g, '"$&"')) as UiEvent) : event;
}
