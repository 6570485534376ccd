/** Go's times and addresses in the binary forms in which Consul stores them. */

const SECONDS_BEFORE_1970 = 62_135_596_800;
/** 9999-12-31, the last day that RFC 3339 can express. */
const MAX_SECONDS = 315_537_811_200;
const UTC = -1;

/**
 * Converts the result of `time.Time.MarshalBinary` to the text that Go's JSON has for it. The bytes are a version, the seconds since the
 * year 1, the nanoseconds, and the zone's offset in minutes. Version 2 appends the seconds of that offset, which RFC 3339 cannot express.
 * @returns undefined for Go's zero time
 */
export function formatGoTime(bytes: Buffer): string | undefined {
  const version = bytes[0];
  if ((version !== 1 && version !== 2) || bytes.length !== 14 + version) throw new Error('not a time');
  const seconds = Number(bytes.readBigInt64BE(1));
  const nanoseconds = bytes.readUInt32BE(9);
  if (seconds === 0 && nanoseconds === 0) return undefined;
  const zone = bytes.readInt16BE(13);
  const minutes = zone === UTC ? 0 : zone;
  if (seconds < 0 || seconds > MAX_SECONDS || nanoseconds >= 1e9 || Math.abs(minutes) >= 24 * 60) throw new Error('a time out of range');
  const local = new Date((seconds - SECONDS_BEFORE_1970 + minutes * 60) * 1000).toISOString().slice(0, -'.000Z'.length);
  const fraction = `.${String(nanoseconds).padStart(9, '0')}`.replace(/\.?0*$/, '');
  return local + fraction + formatZone(minutes);
}

function formatZone(minutes: number): string {
  if (minutes === 0) return 'Z';
  return (minutes < 0 ? '-' : '+') + new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
}

/** Converts an IPv4 address of `net.IP`, which has 4 bytes or is mapped into 16. */
export function formatGoAddress(bytes: Buffer): string {
  if (bytes.length !== 4 && bytes.length !== 16) throw new Error('not an IP address');
  return bytes.subarray(-4).join('.');
}
