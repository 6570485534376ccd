/** Matches a string, an empty object or list, a punctuation mark, or white space. Numbers and words are between the matches. */
const PARTS = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[ \t\r\n]+/g;

const WHOLE = new Intl.NumberFormat('en');
const ROUGH = new Intl.NumberFormat('en', { notation: 'compact' });
const RELATIVE = new Intl.RelativeTimeFormat('en');
const UNITS = [
  ['year', 31_536_000],
  ['day', 86_400],
  ['hour', 3600],
  ['minute', 60],
] as const;

export const formatCount = (count: number): string => WHOLE.format(count);
export const formatRoughly = (value: number): string => ROUGH.format(value);
export const formatJson = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;
export function plural(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`;
}

export function formatLatency(ms: number): string {
  return ms < 999.5 ? `${formatRoughly(ms)} ms` : `${formatRoughly(ms / 1000)} s`;
}

/** Formats calls per second. Rare calls are given per minute or hour, so that no rate of real calls reads as 0. */
export function formatRate(perSecond: number): string {
  if (perSecond === 0 || perSecond >= 0.1) return `${formatRoughly(perSecond)}/s`;
  return perSecond * 60 >= 0.1 ? `${formatRoughly(perSecond * 60)}/min` : `${formatRoughly(perSecond * 3600)}/h`;
}

/** Formats a share from 0 to 1. Only none and all are rounded to 0 % and 100 %. */
export function formatShare(share: number): string {
  const percent = share <= 0 || share >= 1 ? 100 * share : Math.min(99.9, Math.max(0.1, 100 * share));
  return `${Number(percent.toFixed(percent < 10 || percent > 90 ? 1 : 0))} %`;
}

/** Formats a time as `3 minutes ago` or `in 10 years`. */
export function formatRelative(atMs: number, nowMs: number): string {
  const seconds = (atMs - nowMs) / 1000;
  const unit = UNITS.find(([, size]) => Math.abs(seconds) >= size);
  return unit === undefined ? 'just now' : RELATIVE.format(Math.round(seconds / unit[1]), unit[0]);
}

export function formatAddress(host: string, port: number | undefined): string {
  if (!port) return host;
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

export function splitList(text: string): string[] {
  return text.split(/[\s,]+/).filter((item) => item !== '');
}

/** Indents valid JSON. Only white space changes, whereas parsing would round numbers, reorder numeric keys and rewrite escapes. */
export function indentJson(text: string): string {
  let depth = 0;
  const newLine = (): string => `\n${'  '.repeat(depth)}`;
  const indented = text.replaceAll(PARTS, (part) => {
    switch (part) {
      case '{':
      case '[':
        depth++;
        return part + newLine();
      case '}':
      case ']':
        depth--;
        return newLine() + part;
      case ',':
        return part + newLine();
      case ':':
        return ': ';
      default:
        return part.startsWith('"') ? part : part.replaceAll(/\s/g, '');
    }
  });
  return text.endsWith('\n') ? `${indented}\n` : indented;
}
