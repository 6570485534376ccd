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
