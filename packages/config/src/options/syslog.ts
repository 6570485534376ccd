import { option } from './types.ts';

export const syslogOptions = [
  option('syslog_socket', 'string', 'Reach the syslog daemon at this Unix socket. Default: /dev/log, /var/run/syslog or /var/run/log.'),
] as const;
