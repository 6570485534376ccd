import { ConfigError } from '../config-error.ts';
import type { RuntimeConfig } from '../runtime-config.ts';
import type { RawReader } from '../source/index.ts';

/** The numbers of RFC 5424 section 6.2.1, under the names of syslog(3). */
const FACILITIES: ReadonlyMap<string, number> = new Map([
  ...'KERN USER MAIL DAEMON AUTH SYSLOG LPR NEWS UUCP CRON AUTHPRIV FTP'.split(' ').map((name, code) => [name, code] as const),
  ...Array.from({ length: 8 }, (_, local) => [`LOCAL${local}`, 16 + local] as const),
]);
/** The places where Go's programs, and so Consul, look for the daemon. */
const USUAL_SOCKETS = ['/dev/log', '/var/run/syslog', '/var/run/log'];

/** @throws ConfigError */
export function buildSyslog(raw: RawReader): Pick<RuntimeConfig['log'], 'syslog'> {
  if (!raw.boolean('enable_syslog')) return {};
  const name = raw.string('syslog_facility');
  const facility = FACILITIES.get(name.toUpperCase());
  if (facility === undefined) {
    const message = `invalid syslog facility ${JSON.stringify(name)}: expected one of ${[...FACILITIES.keys()].join(', ')}`;
    throw new ConfigError(message, { key: 'syslog_facility' });
  }
  const socket = raw.string('syslog_socket');
  return { syslog: { facility, sockets: socket === '' ? USUAL_SOCKETS : [socket] } };
}
