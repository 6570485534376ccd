/** An instant in a time zone. `date` is shifted by the zone's offset, so that its UTC fields give the local time. */
interface ZonedTime {
  readonly epochMs: number;
  readonly date: Date;
  readonly offsetMinutes: number;
}

type Field = (time: ZonedTime) => string;

const DAY_MS = 86_400_000;
const DAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
const MONTHS = 'January February March April May June July August September October November December'.split(' ');
const SPECIFIER = /(%(?:[1-9]f|E[\d*][Sf]|E[zT]|.))/;
const FRACTION = /^%E?([\d*]?)([Sf])$/;

/** These specifiers stand for several others, as in the locale "C". */
const COMPOUNDS: Readonly<Record<string, string>> = {
  '%c': '%a %b %e %H:%M:%S %Y',
  '%D': '%m/%d/%y',
  '%F': '%Y-%m-%d',
  '%h': '%b',
  '%r': '%I:%M:%S %p',
  '%R': '%H:%M',
  '%T': '%H:%M:%S',
  '%x': '%m/%d/%y',
  '%X': '%H:%M:%S',
};

const pad = (value: number, width = 2, filler = '0'): string => String(value).padStart(width, filler);
const dayOfYear = (date: Date): number => Math.floor((date.getTime() - Date.UTC(date.getUTCFullYear())) / DAY_MS);
const daysSinceMonday = (date: Date): number => (date.getUTCDay() + 6) % 7;
/** A week of ISO 8601 belongs to the year of its Thursday. */
const thursdayOf = (date: Date): Date => new Date(date.getTime() + (3 - daysSinceMonday(date)) * DAY_MS);

const FIELDS: Readonly<Record<string, Field>> = {
  '%%': () => '%',
  '%a': ({ date }) => DAYS[date.getUTCDay()]!.slice(0, 3),
  '%A': ({ date }) => DAYS[date.getUTCDay()]!,
  '%b': ({ date }) => MONTHS[date.getUTCMonth()]!.slice(0, 3),
  '%B': ({ date }) => MONTHS[date.getUTCMonth()]!,
  '%C': ({ date }) => pad(Math.floor(date.getUTCFullYear() / 100)),
  '%d': ({ date }) => pad(date.getUTCDate()),
  '%e': ({ date }) => pad(date.getUTCDate(), 2, ' '),
  '%ET': () => 'T',
  '%Ez': (time) => offsetOf(time, ':'),
  '%G': ({ date }) => String(thursdayOf(date).getUTCFullYear()),
  '%H': ({ date }) => pad(date.getUTCHours()),
  '%I': ({ date }) => pad(date.getUTCHours() % 12 || 12),
  '%j': ({ date }) => pad(dayOfYear(date) + 1, 3),
  '%k': ({ date }) => pad(date.getUTCHours(), 2, ' '),
  '%l': ({ date }) => pad(date.getUTCHours() % 12 || 12, 2, ' '),
  '%m': ({ date }) => pad(date.getUTCMonth() + 1),
  '%M': ({ date }) => pad(date.getUTCMinutes()),
  '%p': ({ date }) => (date.getUTCHours() < 12 ? 'AM' : 'PM'),
  '%s': ({ epochMs }) => String(Math.floor(epochMs / 1000)),
  '%S': ({ date }) => pad(date.getUTCSeconds()),
  '%t': () => '\t',
  '%u': ({ date }) => String(daysSinceMonday(date) + 1),
  '%U': ({ date }) => pad(Math.floor((dayOfYear(date) + 7 - date.getUTCDay()) / 7)),
  '%V': ({ date }) => pad(Math.floor(dayOfYear(thursdayOf(date)) / 7) + 1),
  '%w': ({ date }) => String(date.getUTCDay()),
  '%W': ({ date }) => pad(Math.floor((dayOfYear(date) + 7 - daysSinceMonday(date)) / 7)),
  '%y': ({ date }) => pad(date.getUTCFullYear() % 100),
  '%Y': ({ date }) => String(date.getUTCFullYear()),
  '%z': (time) => offsetOf(time, ''),
  '%Z': (time) => (time.offsetMinutes === 0 ? 'UTC' : offsetOf(time, '')),
};

/**
 * Compiles the format of `%START_TIME(format)%`: that of strftime, with `%3f` and `%E3S` for fractions of a second. An unknown specifier stays
 * as it is, and digits beyond milliseconds are 0.
 */
export function compileTimeFormat(format: string, zone: 'utc' | 'local'): (epochMs: number) => string {
  const fields = compileFields(format || `%FT%T.%3f${zone === 'utc' ? 'Z' : '%z'}`);
  return (epochMs) => {
    const offsetMinutes = zone === 'utc' ? 0 : -new Date(epochMs).getTimezoneOffset();
    const time = { epochMs, date: new Date(epochMs + offsetMinutes * 60_000), offsetMinutes };
    return fields.reduce((text, field) => text + field(time), '');
  };
}

function compileFields(format: string): Field[] {
  return format.split(SPECIFIER).flatMap((piece, position) => {
    if (position % 2 === 0) return () => piece;
    const compound = COMPOUNDS[piece];
    return compound === undefined ? (FIELDS[piece] ?? compileFraction(piece) ?? (() => piece)) : compileFields(compound);
  });
}

function compileFraction(specifier: string): Field | undefined {
  const [, count, kind] = FRACTION.exec(specifier) ?? [];
  if (count === undefined) return undefined;
  const length = count === '*' ? 3 : Number(count || 9);
  const digits: Field = ({ date }) => pad(date.getUTCMilliseconds(), 3).padEnd(length, '0').slice(0, length);
  return kind === 'f' ? digits : (time) => pad(time.date.getUTCSeconds()) + (length === 0 ? '' : `.${digits(time)}`);
}

function offsetOf({ offsetMinutes }: ZonedTime, separator: string): string {
  const minutes = Math.abs(offsetMinutes);
  return `${offsetMinutes < 0 ? '-' : '+'}${pad(Math.floor(minutes / 60))}${separator}${pad(minutes % 60)}`;
}
