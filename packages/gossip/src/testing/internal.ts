// The tests outside this package import these.
export { PLANTED_BUGS, PLANTED_SERF_BUGS } from './planted-bugs.ts';
