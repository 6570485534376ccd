import type { RuntimeConfig } from '../runtime-config.ts';
import type { RawReader } from '../source/index.ts';

/** The numbers of RFC 5424 section 6.2.1, under the names of syslog(3). */
const FACILITIES: ReadonlyMap<string, number> = new Map([
  ...'KERN USER MAIL DAEMON AUTH SYSLOG LPR NEWS UUCP CRON AUTHPRIV FTP'.split(' ').map((name, code) => [name, code] as const),
  ...Array.from({ length: 8 }, (_, local) => [`LOCAL${local}`, 16 + local] as const),
]);
/** The places where Go's programs, and so Consul, look for the daemon. */
const USUAL_SOCKETS = ['/dev/log', '/var/run/syslog', '/var/run/log'];

export function buildSyslog(raw: RawReader, warnings: string[]): Pick<RuntimeConfig['log'], 'syslog'> {
  if (!raw.boolean('enable_syslog')) return {};
  const name = raw.string('syslog_facility');
  const facility = FACILITIES.get(name.toUpperCase());
  if (facility === undefined) {
    warnings.push(`syslog is off: syslog_facility is ${JSON.stringify(name)}, and must be one of ${[...FACILITIES.keys()].join(', ')}`);
    return {};
  }
  const socket = raw.string('syslog_socket');
  return { syslog: { facility, sockets: socket === '' ? USUAL_SOCKETS : [socket] } };
}
